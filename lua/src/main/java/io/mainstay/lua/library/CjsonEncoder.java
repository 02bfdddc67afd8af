package io.mainstay.lua.library;

import io.mainstay.lua.runtime.LuaException;
import io.mainstay.lua.runtime.LuaNumberFormat;
import io.mainstay.lua.runtime.LuaState;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaValues;

import org.jspecify.annotations.Nullable;

import java.util.HexFormat;

/// `cjson.encode`. An empty table is an object, and bytes above 127 are copied unchanged.
final class CjsonEncoder {

    /// The characters with a short escape, and the letters of those escapes.
    static final String ESCAPED = "\"\\/\b\f\n\r\t";

    static final String ESCAPES = "\"\\/bfnrt";

    private final LuaState lua;
    private final CjsonLibrary.Settings settings;
    private final LuaStringBuilder out;
    private int depth;

    CjsonEncoder(LuaState lua, CjsonLibrary.Settings settings) {
        this.lua = lua;
        this.settings = settings;
        out = new LuaStringBuilder(lua.budget());
    }

    String encode(@Nullable Object value) {
        write(value);
        return out.build();
    }

    private void write(@Nullable Object value) {
        if (!(value instanceof LuaTable table)) {
            writeScalar(value);
            return;
        }
        int length = enter(table);
        out.add(length > 0 ? '[' : '{');
        int start = out.length();
        for (int i = 0; i < (length > 0 ? length : table.positions()); i++) {
            Object item = length > 0 ? table.item(i + 1) : table.valueAt(i);
            if (length > 0 || item != null) {
                writePrefix(out.length() > start, length > 0 ? null : table.keyAt(i));
                write(item);
            }
        }
        out.add(length > 0 ? ']' : '}');
        depth--;
    }

    /// Returns a positive length if the table is an array.
    private int enter(LuaTable table) {
        if (++depth > settings.encodeMaxDepth) {
            throw error(", excessive nesting (" + depth + ")");
        }
        LuaTableShape shape = LuaTableShape.of(lua.budget(), table);
        boolean isSparse =
                settings.sparseRatio > 0
                        && shape.maxIndex()
                                > Math.max(
                                        (long) shape.count() * settings.sparseRatio,
                                        settings.sparseSafeLength);
        if (isSparse && !settings.convertsSparseArrays) {
            throw error(" table: excessively sparse array");
        }
        return isSparse ? 0 : Math.clamp(shape.maxIndex(), 0, Integer.MAX_VALUE);
    }

    private void writePrefix(boolean needsComma, @Nullable Object key) {
        if (needsComma) {
            out.add(',');
        }
        if (key == null) {
            return;
        }
        if (!LuaValues.isStringLike(key)) {
            throw error(" " + LuaValues.typeName(key) + ": table key must be a number or string");
        }
        writeString(key instanceof Double number ? format(number) : (String) key);
        out.add(':');
    }

    private void writeScalar(@Nullable Object value) {
        if (value instanceof String string) {
            writeString(string);
        } else if (value instanceof Double number) {
            out.add(format(number));
        } else if (value instanceof Boolean flag) {
            out.add(flag.toString());
        } else if (value == null || value == LuaValues.JSON_NULL) {
            out.add("null");
        } else {
            throw error(" " + LuaValues.typeName(value) + ": type not supported");
        }
    }

    private String format(double number) {
        if (Double.isFinite(number) || settings.encodesInvalidNumbers.equals(true)) {
            return LuaNumberFormat.format(lua.budget(), number, settings.precision);
        }
        if (settings.encodesInvalidNumbers.equals(false)) {
            throw error(" number: must not be NaN or Inf");
        }
        return "null";
    }

    private void writeString(String string) {
        out.add('"');
        for (int i = 0; i < string.length(); i++) {
            char c = string.charAt(i);
            int escape = ESCAPED.indexOf(c);
            if (escape >= 0) {
                out.add('\\').add(ESCAPES.charAt(escape));
            } else if (c < ' ' || c == 127) {
                out.add("\\u").add(HexFormat.of().toHexDigits(c));
            } else {
                out.add(c);
            }
        }
        out.add('"');
    }

    private LuaException error(String reason) {
        lua.budget().unwind(depth);
        return lua.error("Cannot serialise" + reason);
    }
}
