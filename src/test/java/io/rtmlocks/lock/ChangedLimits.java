// SPDX-License-Identifier: Apache-2.0
package io.rtmlocks.lock;

import io.rtmlocks.lock.model.TableLimits;
import java.lang.reflect.RecordComponent;
import java.util.LinkedHashMap;
import java.util.Map;

/** Copies the limits of a table, with other values for the components that a test names. */
public final class ChangedLimits {
    private ChangedLimits() {}

    public static TableLimits of(TableLimits limits, Map<String, String> changes) {
        RecordComponent[] components = TableLimits.class.getRecordComponents();
        Object[] values = new Object[components.length];
        Class<?>[] types = new Class<?>[components.length];
        Map<String, String> unused = new LinkedHashMap<>(changes);
        try {
            for (int i = 0; i < components.length; i++) {
                types[i] = components[i].getType();
                String change = unused.remove(components[i].getName());
                values[i] = change == null
                        ? components[i].getAccessor().invoke(limits)
                        : types[i] == int.class ? (Object) Integer.valueOf(change) : Long.valueOf(change);
            }
            if (!unused.isEmpty()) {
                throw new IllegalArgumentException("no such limits: " + unused);
            }
            return TableLimits.class.getDeclaredConstructor(types).newInstance(values);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
