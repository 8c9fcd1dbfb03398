// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.release;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.yaml.snakeyaml.Yaml;

/** What an OpenAPI description promises to clients and requires of them. Other tests check that a node behaves as described. */
final class Routes {
    private static final List<String> METHODS = List.of("get", "post", "put", "patch", "delete");

    private record Requirement(String parent, String name) {}

    private final Map<?, ?> document;

    /** Every route, parameter, status, field, type and value, as in {@code get /nodes 200.nodes[].name is string}. */
    private final Set<String> promises = new TreeSet<>();

    private final Set<Requirement> requirements = new HashSet<>();

    Routes(Path jar, String description) throws IOException {
        try (FileSystem files = FileSystems.newFileSystem(jar)) {
            document = new Yaml().load(Files.readString(files.getPath(description)));
        }
        list(document.get("servers"))
                .forEach(server -> promises.add("server " + map(server).get("url")));
        map(document.get("paths"))
                .forEach((path, item) -> METHODS.stream()
                        .filter(map(item)::containsKey)
                        .forEach(method -> addOperation(
                                method + " " + path, map(item), map(map(item).get(method)))));
    }

    /** A new part of a request may require anything, because no earlier client sends it. */
    List<String> breaksSince(Routes previous) {
        return Stream.concat(
                        previous.promises.stream()
                                .filter(promise -> !promises.contains(promise))
                                .map(promise -> "missing: " + promise),
                        requirements.stream()
                                .filter(each -> previous.promises.contains(each.parent())
                                        && !previous.requirements.contains(each))
                                .map(each -> each.parent() + " newly requires " + each.name()))
                .toList();
    }

    private void addOperation(String route, Map<?, ?> item, Map<?, ?> operation) {
        promises.add(route);
        List<Object> parameters = new ArrayList<>(list(item.get("parameters")));
        parameters.addAll(list(operation.get("parameters")));
        for (Object each : parameters) {
            Map<?, ?> parameter = map(each);
            String name = parameter.get("in") + " parameter " + parameter.get("name");
            addInput(route, name, parameter);
        }
        if (operation.containsKey("requestBody")) {
            addInput(route, "body", map(operation.get("requestBody")));
        }
        map(operation.get("responses")).forEach((status, response) -> {
            addContent(route + " " + status, map(response), false);
            map(map(response).get("headers"))
                    .forEach((name, header) -> addContent(route + " " + status + " " + name, map(header), false));
        });
    }

    private void addInput(String route, String name, Map<?, ?> input) {
        addContent(route + " " + name, input, true);
        if (Boolean.TRUE.equals(input.get("required"))) {
            requirements.add(new Requirement(route, name));
        }
    }

    /** Of a parameter, a header, a request body or a response. */
    private void addContent(String at, Map<?, ?> holder, boolean isInput) {
        addSchema(at, map(holder.get("schema")), isInput);
        map(holder.get("content")).values().forEach(content -> addContent(at, map(content), isInput));
    }

    private void addSchema(String at, Map<?, ?> schema, boolean isInput) {
        promises.add(at);
        list(schema.get("type")).forEach(type -> promises.add(at + " is " + type));
        list(schema.get("enum")).forEach(value -> promises.add(at + " may be " + value));
        list(schema.get("allOf")).forEach(part -> addSchema(at, map(part), isInput));
        map(schema.get("properties")).forEach((name, field) -> addSchema(at + "." + name, map(field), isInput));
        for (String keyword : List.of("items", "additionalProperties")) {
            if (schema.get(keyword) instanceof Map<?, ?> element) {
                addSchema(at + "[]", map(element), isInput);
            }
        }
        for (Object name : list(schema.get("required"))) {
            if (isInput) {
                requirements.add(new Requirement(at, name.toString()));
            } else {
                promises.add(at + " always has " + name);
            }
        }
    }

    /** Follows a {@code $ref}. What is absent counts as empty. */
    private Map<?, ?> map(Object node) {
        Map<?, ?> map = node == null ? Map.of() : (Map<?, ?>) node;
        if (!(map.get("$ref") instanceof String reference)) {
            return map;
        }
        Map<?, ?> target = document;
        for (String key : reference.substring("#/".length()).split("/")) {
            target = map(target.get(key));
        }
        return target;
    }

    private static Collection<?> list(Object node) {
        return node instanceof List<?> list ? list : Stream.ofNullable(node).toList();
    }
}
