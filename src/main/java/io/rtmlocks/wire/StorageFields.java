// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.wire;

import io.rtmlocks.lock.model.Commit;
import io.rtmlocks.lock.model.Metadata;
import java.util.ArrayList;
import java.util.List;

/** Reads the fields of a request that say what to write to a storage (protocol.md §6). */
record StorageFields(FrameFields fields) {

    /** @param field the one that has the items */
    List<Metadata.Change> changes(String field, boolean isRemoval) throws BadFrameException {
        String expected = "'" + field + "' must be a list of at least one item {key, value, revision?}";
        if (!fields.has(field)) {
            throw fields.refused(expected + ", but is missing");
        }
        if (!(fields.get(field) instanceof List<?> items) || items.isEmpty()) {
            throw fields.wrongType(expected, fields.get(field));
        }
        List<Metadata.Change> changes = new ArrayList<>(items.size());
        for (Object item : items) {
            changes.add(change(fields.object(item, "an item of '" + field + "' must be an object"), field, isRemoval));
        }
        return changes;
    }

    private static Metadata.Change change(FrameFields item, String field, boolean isRemoval) throws BadFrameException {
        String key = item.identifier("key", Integer.MAX_VALUE);
        String value = item.text("value");
        if (key == null || (value == null && !isRemoval)) {
            throw item.malformed("an item of '" + field + "' has no " + (key == null ? "'key'" : "'value'"));
        }
        return new Metadata.Change(key, value == null ? "" : value, revision("revision", item));
    }

    long majorRevision() throws BadFrameException {
        return revision("majorRevision", fields);
    }

    /** @return the revision that the storage, or a key, must have */
    private static long revision(String field, FrameFields values) throws BadFrameException {
        Object value = values.get(field);
        if (value != null
                && !(value instanceof Long number
                        && number >= Metadata.ANY_REVISION
                        && number <= RequestFrame.SAFE_INTEGER_MAX)) {
            throw values.wrongType("'" + field + "' must be an integer of at least -1", value);
        }
        return value == null ? Metadata.ANY_REVISION : (Long) value;
    }

    Commit commit() throws BadFrameException {
        boolean writes = fields.has("storage") && !List.of().equals(fields.get("storage"));
        List<Metadata.Change> items = writes ? changes("storage", false) : List.of();
        return new Commit(
                items, majorRevision(), fields.word("then", "release", "remove").equals("remove"));
    }
}
