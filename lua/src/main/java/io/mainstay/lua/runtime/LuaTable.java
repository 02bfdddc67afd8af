package io.mainstay.lua.runtime;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiConsumer;

/// A table. It iterates over the keys 1, 2, 3 and so on first, and then in insertion order.
///
/// The array part never shrinks, and a removed key keeps its position until a later insertion, so a
/// script may remove keys while it iterates. The key after the array part has no value.
///
/// These methods are raw and charge nothing. Use [LuaState#rawSet] for a script's writes. A frozen
/// table may be shared between runs and threads.
public final class LuaTable {

    private static final int MAX_SCANNED_KEYS = 8;
    private static final Double ZERO = 0.0;

    private @Nullable Object[] items = LuaValues.NONE;
    private int itemCount;
    private @Nullable Object[] keys = LuaValues.NONE;
    private @Nullable Object[] values = LuaValues.NONE;
    private int keyCount;
    private @Nullable KeyIndex index;
    private @Nullable LuaTable metatable;
    private boolean frozen;

    /// The positions of keys. A `HashMap` stays logarithmic under hash collisions only if the keys
    /// are comparable with each other. A script controls the hashes of strings and of numbers, so
    /// each has its own map.
    private record KeyIndex(
            Map<Object, Integer> strings,
            Map<Object, Integer> numbers,
            Map<Object, Integer> others) {
        Map<Object, Integer> of(@Nullable Object key) {
            if (key instanceof String) {
                return strings;
            }
            return key instanceof Double ? numbers : others;
        }
    }

    public @Nullable Object get(@Nullable Object key) {
        int position = positionOf(key);
        return position < 0 ? null : valueAt(position);
    }

    public @Nullable Object item(int number) {
        return number >= 1 && number <= itemCount ? items[number - 1] : get((double) number);
    }

    /// Sets a key, which must not be NaN.
    public LuaTable put(Object key, @Nullable Object value) {
        if (frozen) {
            throw new IllegalStateException("The table is frozen");
        }
        if (value != null && key instanceof Double number && number == itemCount + 1) {
            initItem(itemCount + 1, value);
            return this;
        }
        int position = positionOf(key);
        if (position >= itemCount) {
            values[position - itemCount] = value;
        } else if (position >= 0) {
            items[position] = value;
        } else if (value != null) {
            if (keyCount == keys.length) {
                rehash();
            }
            addKey(normalized(key), value);
        }
        return this;
    }

    public LuaTable define(String name, NativeFunction.Body body) {
        return put(name, new NativeFunction(body));
    }

    /// Returns a border: an index with a value whose successor has none, or zero.
    public int length() {
        if (itemCount == 0 || items[itemCount - 1] != null) {
            return itemCount;
        }
        int present = 0;
        for (int absent = itemCount; absent - present > 1; ) {
            int middle = (present + absent) >>> 1;
            if (items[middle - 1] == null) {
                absent = middle;
            } else {
                present = middle;
            }
        }
        return present;
    }

    /// Returns the number of positions to iterate over. Some may have no value.
    public int positions() {
        return itemCount + keyCount;
    }

    /// Returns -1 if the key has no position.
    public int positionOf(@Nullable Object key) {
        if (key instanceof Double number) {
            int whole = number.intValue();
            if (whole >= 1 && whole <= itemCount && whole == number) {
                return whole - 1;
            }
        }
        int slot = key == null ? -1 : slotOf(normalized(key));
        return slot < 0 ? -1 : itemCount + slot;
    }

    public Object keyAt(int position) {
        return position < itemCount
                ? Double.valueOf(position + 1)
                : Objects.requireNonNull(keys[position - itemCount]);
    }

    public @Nullable Object valueAt(int position) {
        return position < itemCount ? items[position] : values[position - itemCount];
    }

    /// Visits the keys that have a value, and charges for all positions.
    public void forEach(LuaBudget budget, BiConsumer<Object, Object> visitor) {
        for (int position = 0; position < positions(); position++) {
            budget.step(1);
            Object value = valueAt(position);
            if (value != null) {
                visitor.accept(keyAt(position), value);
            }
        }
    }

    public @Nullable LuaTable metatable() {
        return metatable;
    }

    public void setMetatable(@Nullable LuaTable table) {
        metatable = table;
    }

    public boolean isFrozen() {
        return frozen;
    }

    public LuaTable freeze() {
        frozen = true;
        return this;
    }

    /// Copies a frozen table without an array part. The copy shares its keys.
    LuaTable frozenCopy() {
        LuaTable copy = new LuaTable();
        copy.keys = keys;
        copy.values = values.clone();
        copy.keyCount = keyCount;
        copy.index = index;
        copy.metatable = metatable;
        return copy.freeze();
    }

    /// Replaces the value of an existing key, even if the table is frozen.
    void replace(String key, Object value) {
        values[slotOf(key)] = value;
    }

    /// Sets an item in the array part or just after it. A nil extends the array part too.
    void initItem(int number, @Nullable Object value) {
        if (number <= itemCount) {
            items[number - 1] = value;
            return;
        }
        addItem(value);
        while (keyCount > 0) {
            int slot = slotOf(itemCount + 1.0);
            if (slot < 0 || values[slot] == null) {
                return;
            }
            addItem(values[slot]);
            values[slot] = null;
        }
    }

    /// Returns the estimated heap size, with boxed numbers but without other values.
    long bytes() {
        return 96 + 24L * itemCount + (index == null ? 48L : 112L) * keyCount;
    }

    private void addItem(@Nullable Object value) {
        if (itemCount == items.length) {
            items = Arrays.copyOf(items, Math.max(4, itemCount * 2));
        }
        items[itemCount++] = value;
    }

    private void addKey(Object key, @Nullable Object value) {
        if (index != null) {
            index.of(key).put(key, keyCount);
        }
        keys[keyCount] = key;
        values[keyCount++] = value;
    }

    private void rehash() {
        @Nullable Object[] oldKeys = keys;
        @Nullable Object[] oldValues = values;
        int live = 0;
        for (Object value : oldValues) {
            live += value == null ? 0 : 1;
        }
        int capacity = Math.max(4, live * 2);
        keys = new Object[capacity];
        values = new Object[capacity];
        keyCount = 0;
        index =
                capacity > MAX_SCANNED_KEYS
                        ? new KeyIndex(new HashMap<>(), new HashMap<>(), new HashMap<>())
                        : null;
        for (int slot = 0; slot < oldKeys.length; slot++) {
            if (oldValues[slot] != null) {
                addKey(Objects.requireNonNull(oldKeys[slot]), oldValues[slot]);
            }
        }
    }

    private int slotOf(Object key) {
        if (index != null) {
            return index.of(key).getOrDefault(key, -1);
        }
        for (int slot = 0; slot < keyCount; slot++) {
            if (key.equals(keys[slot])) {
                return slot;
            }
        }
        return -1;
    }

    private static Object normalized(Object key) {
        return key instanceof Double number && number == 0 ? ZERO : key;
    }
}
