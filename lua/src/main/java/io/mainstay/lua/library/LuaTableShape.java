package io.mainstay.lua.library;

import io.mainstay.lua.runtime.LuaBudget;
import io.mainstay.lua.runtime.LuaTable;

/// The keys of a table, from which an encoder decides between an array and a map.
///
/// @param maxIndex the greatest key, or -1 unless all keys are positive integers
record LuaTableShape(int count, long maxIndex) {

    static LuaTableShape of(LuaBudget budget, LuaTable table) {
        budget.step(table.positions());
        int count = 0;
        long maxIndex = 0;
        for (int position = 0; position < table.positions(); position++) {
            if (table.valueAt(position) != null) {
                count++;
                maxIndex =
                        maxIndex >= 0
                                        && table.keyAt(position) instanceof Double key
                                        && key >= 1
                                        && key == Math.floor(key)
                                ? Math.max(maxIndex, key.longValue())
                                : -1;
            }
        }
        return new LuaTableShape(count, maxIndex);
    }
}
