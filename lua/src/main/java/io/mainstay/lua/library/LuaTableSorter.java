package io.mainstay.lua.library;

import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaFunction;
import io.mainstay.lua.runtime.LuaOperators;
import io.mainstay.lua.runtime.LuaState;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaValues;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/// `table.sort`: a median-of-three quicksort. It is not stable, and picks its pivots as the
/// reference implementation does, so that equal items end up in the same order as in Redis.
record LuaTableSorter(LuaState lua, LuaTable table, @Nullable LuaFunction comparator) {

    private record Range(int low, int high) {}

    static Object sort(LuaArguments args) {
        new LuaTableSorter(args.lua(), args.table(1), args.get(2) == null ? null : args.function(2))
                .sortAll();
        return LuaValues.NONE;
    }

    private void sortAll() {
        Deque<Range> pending = new ArrayDeque<>(List.of(new Range(1, table.length())));
        while (!pending.isEmpty()) {
            Range range = pending.pop();
            int low = range.low();
            int high = range.high();
            int middle = (low + high) >>> 1;
            if (high > low) {
                order(low, high);
            }
            if (high - low > 1 && !order(low, middle)) {
                order(middle, high);
            }
            if (high - low > 2) {
                int pivot = partition(low, middle, high);
                Range left = new Range(low, pivot - 1);
                Range right = new Range(pivot + 1, high);
                boolean isLeftSmaller = pivot - low < high - pivot;
                pending.push(isLeftSmaller ? right : left);
                pending.push(isLeftSmaller ? left : right);
            }
        }
    }

    private int partition(int low, int middle, int high) {
        Object pivot = table.item(middle);
        swap(middle, high - 1);
        int left = low;
        int right = high - 1;
        while (true) {
            while (isLess(table.item(++left), pivot)) {
                checkInRange(left <= high);
            }
            while (isLess(pivot, table.item(--right))) {
                checkInRange(right >= low);
            }
            if (right < left) {
                swap(high - 1, left);
                return left;
            }
            swap(left, right);
        }
    }

    /// Returns whether the two items had to be swapped.
    private boolean order(int first, int second) {
        boolean reversed = isLess(table.item(second), table.item(first));
        if (reversed) {
            swap(first, second);
        }
        return reversed;
    }

    private void checkInRange(boolean valid) {
        if (!valid) {
            throw lua.error("invalid order function for sorting");
        }
    }

    private boolean isLess(@Nullable Object left, @Nullable Object right) {
        lua.budget().step(2);
        return comparator == null
                ? LuaOperators.isLess(lua, left, right, false)
                : LuaValues.isTrue(lua.callForValue(comparator, left, right));
    }

    private void swap(int first, int second) {
        Object value = table.item(first);
        lua.rawSet(table, (double) first, table.item(second));
        lua.rawSet(table, (double) second, value);
    }
}
