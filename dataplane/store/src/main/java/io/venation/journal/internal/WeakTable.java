package io.venation.journal.internal;

import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.Function;

/** Returns the same value for equal keys, as long as that value is reachable. Each value must refer to its key. Any thread. */
public final class WeakTable<V> {
    private final Map<Object, WeakReference<V>> values = new WeakHashMap<>();
    private final Function<Object, V> factory;

    public WeakTable(final Function<Object, V> factory) {
        this.factory = factory;
    }

    public synchronized V of(final Object key) {
        final WeakReference<V> entry = values.get(key);
        V value = entry == null ? null : entry.get();
        if (value == null) {
            value = factory.apply(key);
            values.remove(key); // the entry would keep its former key
            values.put(key, new WeakReference<>(value));
        }
        return value;
    }
}
