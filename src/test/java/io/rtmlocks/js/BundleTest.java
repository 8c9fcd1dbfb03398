// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.js;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.javascript.jscomp.CommandLineRunner;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Each part of the SDK as one file, for {@code require} and {@code <script src>}: it is made from the current modules. The Closure
 * Compiler joins the modules, Terser minifies them. The files are in the repository, because package managers also install the SDK from
 * there; {@code -Drtm.sdk.rewrite=true} writes them anew.
 */
class BundleTest {
    private static final Path SDK = Path.of("src/main/js").toAbsolutePath();
    private static final Path DIST = SDK.resolve("dist");
    private static final Path TERSER = Path.of("target/terser");
    private static final String REWRITE = "rtm.sdk.rewrite";

    private static final String HEAD = """
            // SPDX-License-Identifier: Apache-2.0
            // Made from ../%s: mvn -q test -Dtest=BundleTest -D%s=true
            """;

    /** For server components of React, which see no directive of a module that was joined with others. */
    private static final String CLIENT_ONLY = "\"use client\";\n";

    /** Packages that the app brings, with what the SDK takes from them. */
    private static final Map<String, String> PEERS = Map.of(
            "react", "useMemo, useSyncExternalStore",
            "vue", "computed, onMounted, onUnmounted, shallowRef");

    /** A part of the SDK, with what its file for {@code require} exports. */
    enum Bundle {
        /** The class itself and, as properties of it, the names that compiled ES modules look for. */
        CORE("rtm-locks.js", """
                import RTM, { LockLostError, RtmError } from "%s/rtm-locks.js";
                Object.assign(RTM, { default: RTM, RTM, LockLostError, RtmError });
                Object.defineProperty(RTM, "__esModule", { value: true });
                if (typeof module === "object" && module.exports) module.exports = RTM;
                else globalThis.RTM = RTM;
                """),
        SEVERAL("several.js", """
                import { withLocks } from "%s/several.js";
                exports.withLocks = withLocks;
                """),
        HTTP("http.js", """
                import { HttpSocket } from "%s/http.js";
                exports.HttpSocket = HttpSocket;
                """),
        REACT("react.js", """
                import { useLock, useOnline, useOwners, useViewers } from "%s/react.js";
                exports.useLock = useLock;
                exports.useOnline = useOnline;
                exports.useOwners = useOwners;
                exports.useViewers = useViewers;
                """),
        VUE("vue.js", """
                import { useLock, useOnline, useOwners, useViewers } from "%s/vue.js";
                exports.useLock = useLock;
                exports.useOnline = useOnline;
                exports.useOwners = useOwners;
                exports.useViewers = useViewers;
                """),
        /** Loaded by the core when no WebSocket gets through: a module, as each way to load the core has {@code import()}. */
        NO_WEBSOCKET("no-websocket.js", """
                import { ONLY_HTTP, SubstituteSocket, explore } from "%s/no-websocket.js";
                Object.assign(exports, { ONLY_HTTP, SubstituteSocket, explore });
                """),
        /** Uses the SDK's own bundle, so that an app and its test have the same classes. */
        TESTING("testing/index.js", """
                import { createTestService } from "%s/testing/test-service.js";
                const RTM = require("./rtm-locks.min.js");
                exports.LockService = class LockService {
                  constructor(options) {
                    Object.assign(this, createTestService(RTM, options));
                  }
                };
                """);

        private final String source;
        private final String entry;

        Bundle(String source, String entry) {
            this.source = source;
            this.entry = entry.formatted(SDK);
        }

        Path file() {
            return DIST.resolve(source.replaceAll("(/.*)?[.]js$", this == NO_WEBSOCKET ? ".min.mjs" : ".min.js"));
        }

        String head() {
            String head = HEAD.formatted(source, REWRITE);
            return this == REACT ? head + CLIENT_ONLY : this == NO_WEBSOCKET ? head + "const exports = {};\n" : head;
        }

        String tail() {
            return this == NO_WEBSOCKET ? "\nexport const { ONLY_HTTP, SubstituteSocket, explore } = exports;\n" : "";
        }
    }

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void bundle_isMadeFromTheModules(Bundle bundle) throws Exception {
        Path joined = directory.resolve("joined.js");
        Path minified = directory.resolve(bundle.file().getFileName());
        String output = join(bundle, joined) + minify(joined, minified);
        assertThat(minified).as(output).isNotEmptyFile();

        String script = bundle.head() + Files.readString(minified) + bundle.tail();
        // The lines of the head move all others.
        String map = Files.readString(Path.of(minified + ".map"))
                .replace(
                        "\"mappings\":\"",
                        "\"mappings\":\""
                                + ";".repeat((int) bundle.head().lines().count()));
        assertIsOrWrite(bundle.file(), script);
        assertIsOrWrite(Path.of(bundle.file() + ".map"), map);
    }

    /** For {@code require}, where the class is the whole module and the types are in a namespace of its name. */
    @Test
    void typesForRequire_areThoseOfTheModule() throws IOException {
        String types = Pattern.compile("^export (?:interface|type) (\\w+)", Pattern.MULTILINE)
                .matcher(Files.readString(SDK.resolve("rtm-locks.d.ts")))
                .results()
                .map(found -> "  export type %1$s = Module.%1$s;\n".formatted(found.group(1)))
                .collect(Collectors.joining());

        assertIsOrWrite(
                DIST.resolve("rtm-locks.min.d.ts"), HEAD.formatted("rtm-locks.d.ts", REWRITE) + """
                import type * as Module from "../rtm-locks.js" with { "resolution-mode": "import" };

                declare const RTM: typeof Module.RTM & {
                  default: typeof Module.RTM;
                  RTM: typeof Module.RTM;
                  RtmError: typeof Module.RtmError;
                  LockLostError: typeof Module.LockLostError;
                };
                type RTM = Module.RTM;
                declare namespace RTM {
                  export type RTM = Module.RTM;
                  export type RtmError = Module.RtmError;
                  export type LockLostError = Module.LockLostError;
                %s}
                export = RTM;
                """.formatted(types));
    }

    private static void assertIsOrWrite(Path file, String content) throws IOException {
        if (Boolean.getBoolean(REWRITE)) {
            Files.writeString(file, content);
        }
        assertThat(Files.exists(file) && Files.readString(file).equals(content))
                .as("%s is made from the current modules: if not, run this test with -D%s=true", file, REWRITE)
                .isTrue();
    }

    private static String join(Bundle bundle, Path output) throws IOException {
        Path entry = Files.writeString(output.resolveSibling("entry.js"), bundle.entry);
        Path peers = Files.createDirectory(output.resolveSibling("peers"));
        for (Map.Entry<String, String> peer : PEERS.entrySet()) {
            String module = "const all = require(\"%s\");\nexport const { %s } = all;\n";
            Files.writeString(peers.resolve(peer.getKey() + ".js"), module.formatted(peer.getKey(), peer.getValue()));
        }
        Path externs = Files.writeString(output.resolveSibling("externs.js"), "function importLater(path) {}\n");
        String errors = new Closure(
                        "--js=" + SDK + "/*.js",
                        "--js=!" + SDK + (bundle == Bundle.NO_WEBSOCKET ? "/rtm-locks.js" : "/no-websocket.js"),
                        "--externs=" + externs,
                        "--dynamic_import_alias=importLater",
                        "--js=" + SDK + "/testing/*.js",
                        "--js=" + entry,
                        "--js=" + peers + "/*.js",
                        "--module_resolution=BROWSER_WITH_TRANSFORMED_PREFIXES",
                        "--browser_resolver_prefix_replacements=react=" + peers + "/react.js",
                        "--browser_resolver_prefix_replacements=vue=" + peers + "/vue.js",
                        "--entry_point=" + entry,
                        "--dependency_mode=PRUNE",
                        "--compilation_level=SIMPLE",
                        "--isolation_mode=IIFE",
                        "--language_in=UNSTABLE",
                        "--language_out=ECMASCRIPT_NEXT",
                        "--emit_use_strict=false",
                        "--warning_level=QUIET",
                        "--create_source_map=%outname%.map",
                        "--source_map_location_mapping=" + SDK + "/|../",
                        "--source_map_location_mapping=" + entry.getParent() + "/|",
                        "--js_output_file=" + output)
                .compile();
        if (errors.isEmpty()) {
            String script = Files.readString(output);
            Files.writeString(
                    output, script.replace("importLater(\"./no-websocket.js", "import(\"./no-websocket.min.mjs"));
        }
        return errors;
    }

    /** The Closure Compiler, in this JVM: its own entry point ends the process. */
    private static final class Closure extends CommandLineRunner {
        private final ByteArrayOutputStream errors;

        Closure(String... arguments) {
            this(new ByteArrayOutputStream(), arguments);
        }

        private Closure(ByteArrayOutputStream errors, String... arguments) {
            super(arguments, new PrintStream(errors), new PrintStream(errors));
            this.errors = errors;
        }

        String compile() throws IOException {
            doRun();
            return errors.toString(StandardCharsets.UTF_8);
        }
    }

    private static String minify(Path input, Path output) throws IOException, InterruptedException {
        Path modules = TERSER.resolve("node_modules");
        Pattern needed = Pattern.compile("(dist/)?package[.]json|dist/(bundle[.]min|source-map[.]umd)[.]js");
        Webjar.unpack("terser", needed, modules.resolve("terser"));
        Webjar.unpack("jridgewell__source-map", needed, modules.resolve("@jridgewell/source-map"));
        return NodeRuntime.run(
                        List.of("src/test/js/minify.mjs", TERSER.toString(), input.toString(), output.toString()))
                .output();
    }
}
