// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.js;

import java.io.IOException;
import java.io.InputStream;
import java.net.JarURLConnection;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Enumeration;
import java.util.Objects;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Pattern;

/** A package of npm that Maven brings as a jar. */
final class Webjar {
    private Webjar() {}

    /**
     * Unpacks files of a package, unless they are there already.
     *
     * @param name as in its jar, such as {@code react-dom}
     * @param needed the paths that are needed, as in the package
     * @return the directory
     */
    static Path unpack(String name, Pattern needed, Path directory) throws IOException {
        String marker = "META-INF/maven/org.webjars.npm/%s/pom.properties".formatted(name);
        URL url = Objects.requireNonNull(Webjar.class.getClassLoader().getResource(marker), marker);
        JarURLConnection connection = (JarURLConnection) url.openConnection();
        connection.setUseCaches(false);
        Pattern path = Pattern.compile("META-INF/resources/webjars/%s/[^/]+/(.*)".formatted(Pattern.quote(name)));
        try (JarFile jar = connection.getJarFile()) {
            for (Enumeration<JarEntry> entries = jar.entries(); entries.hasMoreElements(); ) {
                JarEntry entry = entries.nextElement();
                var found = path.matcher(entry.getName());
                if (found.matches() && needed.matcher(found.group(1)).matches()) {
                    unpack(jar, entry, directory.resolve(found.group(1)));
                }
            }
        }
        return directory;
    }

    private static void unpack(JarFile jar, JarEntry entry, Path target) throws IOException {
        if (Files.exists(target) && Files.size(target) == entry.getSize()) {
            return;
        }
        Files.createDirectories(target.getParent());
        try (InputStream content = jar.getInputStream(entry)) {
            // Another test JVM may read the file meanwhile.
            Path written = Files.write(Files.createTempFile(target.getParent(), "", ""), content.readAllBytes());
            Files.move(written, target, StandardCopyOption.ATOMIC_MOVE);
        }
    }
}
