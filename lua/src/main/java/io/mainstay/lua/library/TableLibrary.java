package io.mainstay.lua.library;

import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaFunction;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaValues;

import org.jspecify.annotations.Nullable;

/// The `table` table.
final class TableLibrary {

    private TableLibrary() {}

    static LuaTable create() {
        return new LuaTable()
                .define("concat", TableLibrary::concat)
                .define("foreach", args -> forEach(args, false))
                .define("foreachi", args -> forEach(args, true))
                .define("getn", args -> (double) args.table(1).length())
                .define("insert", TableLibrary::insert)
                .define("maxn", TableLibrary::maxIndex)
                .define("remove", TableLibrary::remove)
                .define("sort", LuaTableSorter::sort);
    }

    private static Object concat(LuaArguments args) {
        String separator = args.string(2, "");
        LuaTable table = args.table(1);
        int first = args.intValue(3, 1);
        int last = args.intValue(4, table.length());
        LuaStringBuilder result = new LuaStringBuilder(args.budget());
        for (long index = first; index <= last; index++) {
            Object item = table.item((int) index);
            String text = args.lua().toText(item);
            if (text == null) {
                throw args.lua()
                        .error(
                                "invalid value ("
                                        + LuaValues.typeName(item)
                                        + ") at index "
                                        + index
                                        + " in table for 'concat'");
            }
            result.add(text).add(index < last ? separator : "");
        }
        return result.build();
    }

    private static Object forEach(LuaArguments args, boolean itemsOnly) {
        LuaTable table = args.table(1);
        LuaFunction function = args.function(2);
        int length = table.length();
        for (int position = 0; position < (itemsOnly ? length : table.positions()); position++) {
            args.budget().step(1);
            Object value = table.valueAt(position);
            Object result =
                    itemsOnly || value != null
                            ? args.lua().callForValue(function, table.keyAt(position), value)
                            : null;
            if (result != null) {
                return result;
            }
        }
        return LuaValues.NONE;
    }

    private static Object insert(LuaArguments args) {
        LuaTable table = args.table(1);
        if (args.count() != 2 && args.count() != 3) {
            throw args.lua().error("wrong number of arguments to 'insert'");
        }
        int end = table.length() + 1;
        int target = args.count() == 2 ? end : args.intValue(2);
        for (int index = end; index > target; index--) {
            args.lua().rawSet(table, (double) index, table.item(index - 1));
        }
        args.lua().rawSet(table, (double) target, args.get(args.count()));
        return LuaValues.NONE;
    }

    private static @Nullable Object remove(LuaArguments args) {
        LuaTable table = args.table(1);
        int last = table.length();
        int target = args.intValue(2, last);
        if (target < 1 || target > last) {
            return LuaValues.NONE;
        }
        Object removed = table.item(target);
        for (int index = target; index <= last; index++) {
            args.lua().rawSet(table, (double) index, table.item(index + 1));
        }
        return removed;
    }

    private static Object maxIndex(LuaArguments args) {
        double[] max = {0};
        args.table(1)
                .forEach(
                        args.budget(),
                        (key, _) ->
                                max[0] =
                                        Math.max(
                                                max[0], key instanceof Double number ? number : 0));
        return max[0];
    }
}
