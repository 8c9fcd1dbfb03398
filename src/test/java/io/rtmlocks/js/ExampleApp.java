// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.js;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The app in react-and-vue.md, as a browser without a bundler runs it, and the libraries that it takes from npm. */
public final class ExampleApp {
    private static final Path LIBRARIES = Path.of("target/libraries");
    private static final Pattern BLOCK = Pattern.compile("(?s)```jsx?\n// (\\S+)\n(.*?)```");

    /** The modules of React are for {@code require}. By the names that others know them by, each after those that it needs. */
    private static final List<String[]> REACT_MODULES = List.of(
            new String[] {"react", "react", "react"},
            new String[] {"react/jsx-runtime", "react", "react-jsx-runtime"},
            new String[] {"scheduler", "scheduler", "scheduler"},
            new String[] {"react-dom", "react-dom", "react-dom"},
            new String[] {"react-dom/client", "react-dom", "react-dom-client"});

    private ExampleApp() {}

    /**
     * Compiles the modules of the app.
     *
     * @param name of the module that needs the compiler
     * @return the modules by the names that a browser asks for
     */
    public static Map<String, String> compiledInto(Path directory, String name) throws Exception {
        for (String guide : List.of("install-the-sdk.md", "react-and-vue.md")) {
            Matcher blocks = BLOCK.matcher(Files.readString(Path.of("src/docs/guides", guide)));
            while (blocks.find()) {
                Files.writeString(directory.resolve(blocks.group(1)), blocks.group(2));
            }
        }
        Path output = directory.resolve("compiled");
        NodeRuntime.Outcome outcome = TypeScriptCompiler.unpackedInto(Path.of("target/typescript"))
                .compile(List.of(directory.resolve(name), directory.resolve("locks.js")), output);
        assertThat(output).as(outcome.output()).isNotEmptyDirectory();
        Map<String, String> modules = new HashMap<>();
        try (var files = Files.list(output)) {
            for (Path file : files.toList()) {
                modules.put(file.getFileName().toString(), Files.readString(file));
            }
        }
        return modules;
    }

    /** A library as one module. */
    public static String library(String name) {
        try {
            return name.equals("vue.js")
                    ? read("vue", "dist/vue.runtime.esm-browser.prod.js")
                    : REACT_MODULES.stream().map(ExampleApp::definition).collect(Collectors.joining("", """
                            const all = {};
                            const process = { env: {} };
                            const define = (name, run) => {
                              const module = { exports: {} };
                              run(module, module.exports, (needed) => all[needed]);
                              all[name] = module.exports;
                            };
                            """, """
                            export const { StrictMode, useMemo, useState, useSyncExternalStore } = all.react;
                            export const { Fragment, jsx, jsxs } = all["react/jsx-runtime"];
                            export const { createRoot } = all["react-dom/client"];
                            """));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String definition(String[] module) {
        try {
            String text = read(module[1], "cjs/%s.development.js".formatted(module[2]));
            return "define(\"%s\", (module, exports, require) => {\n".formatted(module[0]) + text + "\n});\n";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String read(String library, String file) throws IOException {
        Path directory = LIBRARIES.resolve(library);
        return Files.readString(Webjar.unpack(library, Pattern.compile(Pattern.quote(file)), directory)
                .resolve(file));
    }
}
