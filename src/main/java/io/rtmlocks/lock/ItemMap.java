// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.Metadata;
import io.rtmlocks.lock.model.Metadata.Item;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map of the items of a channel's storage, in the order in which their keys were first written. Events and snapshots keep the
 * map of their time, so each write needs a new one. Copying the keys would be most of the cost of a write, so maps that differ only in
 * their values share them.
 */
final class ItemMap extends AbstractMap<String, Item> {

    /** Shared by all maps, because an {@code Integer} of its own would add a twentieth to the memory of a small item. */
    private static final Integer[] BOXED_INDEXES =
            IntStream.range(0, Metadata.KEYS_MAX).boxed().toArray(Integer[]::new);

    static final ItemMap EMPTY = new ItemMap(new LinkedHashMap<>(), new Item[0]);

    /** Where each key's item is in {@link #items}. */
    private final Map<String, Integer> indexes;

    private final Item[] items;

    private ItemMap(Map<String, Integer> indexes, Item[] items) {
        this.indexes = indexes;
        this.items = items;
    }

    /** @return a map that also has these items, in place of any with the same keys */
    ItemMap with(Map<String, Item> written) {
        if (written.isEmpty()) {
            return this;
        }
        boolean hasSameKeys = indexes.keySet().containsAll(written.keySet());
        Map<String, Integer> newIndexes = hasSameKeys ? indexes : indexesWith(written.keySet());
        Item[] newItems = Arrays.copyOf(items, newIndexes.size());
        written.forEach((key, item) -> newItems[Objects.requireNonNull(newIndexes.get(key))] = item);
        return new ItemMap(newIndexes, newItems);
    }

    private Map<String, Integer> indexesWith(Set<String> keys) {
        Map<String, Integer> all = new LinkedHashMap<>(indexes);
        keys.forEach(key -> all.putIfAbsent(key, boxed(all.size())));
        return all;
    }

    private static Integer boxed(int index) {
        return index < BOXED_INDEXES.length ? BOXED_INDEXES[index] : Integer.valueOf(index);
    }

    ItemMap without(Collection<String> keys) {
        Map<String, Item> rest = new LinkedHashMap<>(this);
        keys.forEach(rest::remove);
        return EMPTY.with(rest);
    }

    @Override
    public int size() {
        return items.length;
    }

    @Override
    public boolean containsKey(Object key) {
        return indexes.containsKey(key);
    }

    @Override
    public @Nullable Item get(Object key) {
        Integer index = indexes.get(key);
        return index == null ? null : items[index];
    }

    @Override
    public void forEach(BiConsumer<? super String, ? super Item> action) {
        indexes.forEach((key, index) -> action.accept(key, items[index]));
    }

    @Override
    public Set<Entry<String, Item>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public Iterator<Entry<String, Item>> iterator() {
                return indexes.entrySet().stream()
                        .map(each -> Map.entry(each.getKey(), items[each.getValue()]))
                        .iterator();
            }

            @Override
            public int size() {
                return items.length;
            }
        };
    }
}
