package io.mainstay.lua.library;

import io.mainstay.lua.runtime.LuaBudget;

/// Builds a string, and charges for memory before it grows.
final class LuaStringBuilder {

    private final LuaBudget budget;
    private final StringBuilder text = new StringBuilder();

    LuaStringBuilder(LuaBudget budget) {
        this.budget = budget;
    }

    int length() {
        return text.length();
    }

    /// Appends the lowest eight bits.
    LuaStringBuilder add(int octet) {
        reserve(1);
        text.append((char) (octet & 0xff));
        return this;
    }

    LuaStringBuilder add(String string) {
        reserve(string.length());
        text.append(string);
        return this;
    }

    /// Appends an integer. Bytes beyond the eighth are zero.
    void addInteger(long value, int bytes, boolean isBigEndian) {
        for (int i = 0; i < bytes; i++) {
            int significance = isBigEndian ? bytes - 1 - i : i;
            add(significance < Long.BYTES ? (int) (value >>> (8 * significance)) : 0);
        }
    }

    /// Reads what [#addInteger] wrote, without sign extension.
    static long readInteger(String data, int start, int bytes, boolean isBigEndian) {
        long value = 0;
        for (int i = 0; i < bytes; i++) {
            value = (value << 8) | data.charAt(start + (isBigEndian ? i : bytes - 1 - i));
        }
        return value;
    }

    String build() {
        budget.allocateString(text.length());
        return text.toString();
    }

    private void reserve(int bytes) {
        budget.step(1);
        // The buffer doubles when it grows.
        budget.allocate(2L * bytes);
    }
}
