// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.docs;

import static org.assertj.core.api.Assertions.assertThat;

import io.rtmlocks.Tags;
import io.rtmlocks.gateway.RunningNode;
import io.rtmlocks.js.NodeRuntime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The recipes of backend.md in JavaScript work together: a page saves documents through a backend with PostgreSQL. The test installs
 * packages from npm.
 */
@Tag(Tags.EXTERNAL)
class BackendRecipesTest {
    /** File → a part of its code in backend.md. */
    private static final Map<String, String> RECIPES = Map.of(
            "save.js", "export function save(id, body)",
            "tickets.js", "createRemoteJWKSet",
            "documents.js", "export async function save(db",
            "storage.js", "export async function saveTitle",
            "customers.js", "export function customerLogin",
            "login.js", "export function lockToken");

    private static final String SECRET = "0123456789012345678901234567890123456789";

    @TempDir
    private Path app;

    @Test
    void page_savesThroughTheBackend(@TempDir Path data) throws Exception {
        try (PostgresServer postgres = new PostgresServer(data);
                RunningNode node = RunningNode.with();
                RunningNode guarded = RunningNode.with("auth.mode", "jwt", "auth.hmacSecret", SECRET)) {
            for (Map.Entry<String, String> recipe : RECIPES.entrySet()) {
                String code = JavaExamples.code("src/docs/guides/backend.md", "js", recipe.getValue());
                Files.writeString(
                        app.resolve(recipe.getKey()), code.replace("localhost:8080", "127.0.0.1:" + node.port()));
            }
            Files.writeString(
                    app.resolve("table.sql"), JavaExamples.code("src/docs/guides/backend.md", "sql", "create table"));
            Path programs = Path.of("src/test/js/recipes");
            for (String program : List.of("locks.js", "program.js")) {
                Files.copy(programs.resolve(program), app.resolve(program));
            }
            NodeRuntime.install(
                    app,
                    "jose@6.3.1",
                    "pg@8.23.1",
                    Path.of("src/main/js").toAbsolutePath().toString());

            NodeRuntime.Outcome outcome = NodeRuntime.run(List.of(
                    "--no-warnings",
                    app.resolve("program.js").toString(),
                    "ws://127.0.0.1:" + node.port() + "/rtm",
                    postgres.url("postgresql") + "?user=" + PostgresServer.USER,
                    "ws://127.0.0.1:" + guarded.port() + "/rtm",
                    SECRET));

            assertThat(outcome.output()).isEqualTo("all recipes work\n");
        }
    }
}
