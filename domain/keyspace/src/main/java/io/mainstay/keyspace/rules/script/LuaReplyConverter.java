package io.mainstay.keyspace.rules.script;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.lua.runtime.LuaBudget;
import io.mainstay.lua.runtime.LuaState;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaValues;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;

/// Converts between replies and Lua values.
///
/// @param isResp3 the script's choice with `redis.setresp`, which is independent of the client's
/// @param chargesBytes see [io.mainstay.keyspace.rules.Budget#chargesReplyBytes]
record LuaReplyConverter(LuaState lua, boolean isResp3, boolean chargesBytes) {

    LuaReplyConverter(LuaState lua, Execution execution) {
        this(lua, execution.isResp3(), execution.budget().chargesReplyBytes());
    }

    private static final int MAX_DEPTH = 100;

    /// High enough that the step limit also bounds the memory of all replies in a transaction.
    private static final int STEPS_PER_REPLY = 20;

    @Nullable Object toLua(Reply reply) {
        return switch (reply) {
            case Reply.Int number -> (double) number.value();
            case Reply.Bulk bulk -> {
                lua.budget().allocateString(bulk.bytes().length);
                yield Bytes.latin1(bulk.bytes());
            }
            case Reply.Null _, Reply.NullArray _ -> isResp3 ? null : Boolean.FALSE;
            case Reply.Status status -> wrap("ok", string(status.text()));
            case Reply.Failure failure -> wrap("err", string(failure.message()));
            case Reply.Array array -> list(array.items());
            case Reply.MapOf map ->
                    isResp3 ? wrap("map", keyed(map.items(), true)) : list(map.items());
            case Reply.SetOf set ->
                    isResp3 ? wrap("set", keyed(set.items(), false)) : list(set.items());
            case Reply.Real real -> isResp3 ? wrap("double", real.value()) : string(real.text());
            case Reply.Bool bool -> isResp3 ? bool.value() : toLua(Reply.oneIf(bool.value()));
            case Reply.BigNumber number ->
                    isResp3 ? wrap("big_number", string(number.digits())) : string(number.digits());
            case Reply.Verbatim text ->
                    isResp3
                            ? wrap(
                                    "verbatim_string",
                                    wrap("string", string(text.text()))
                                            .put("format", text.format()))
                            : string(text.text());
            case Reply.ReceiverCount _ ->
                    throw new IllegalArgumentException(
                            "The script run did not count the receivers");
        };
    }

    Reply toReply(@Nullable Object value) {
        return toReply(value, 0);
    }

    LuaTable wrap(String field, Object value) {
        LuaTable table = lua.newTable();
        lua.rawSet(table, field, value);
        return table;
    }

    private String string(String text) {
        lua.budget().allocateString(text.length());
        return text;
    }

    private LuaTable list(List<Reply> items) {
        LuaTable table = lua.newTable();
        for (Reply item : items) {
            lua.append(table, toLua(item));
        }
        return table;
    }

    private LuaTable keyed(List<Reply> items, boolean hasValues) {
        LuaTable table = lua.newTable();
        for (Iterator<Reply> item = items.iterator(); item.hasNext(); ) {
            lua.rawSet(table, toLua(item.next()), hasValues ? toLua(item.next()) : Boolean.TRUE);
        }
        return table;
    }

    private Reply toReply(@Nullable Object value, int depth) {
        lua.budget().step(STEPS_PER_REPLY);
        lua.budget().allocate(LuaBudget.OBJECT_BYTES);
        return switch (value) {
            case String string -> Reply.bulk(copied(string));
            case Double number -> Reply.of(LuaValues.toLong(number));
            case Boolean flag when isResp3 -> new Reply.Bool(flag);
            case Boolean flag -> flag ? Reply.ONE : Reply.NULL;
            case LuaTable table ->
                    depth < MAX_DEPTH
                            ? fromTable(table, depth + 1)
                            : new Reply.Failure("ERR reached lua stack limit");
            case null, default -> Reply.NULL;
        };
    }

    private Reply fromTable(LuaTable table, int depth) {
        if (table.get("err") instanceof String message) {
            return new Reply.Failure(LuaValues.beforeZero(copied(message)));
        }
        if (table.get("ok") instanceof String status) {
            return new Reply.Status(LuaValues.beforeZero(copied(status)));
        }
        if (table.get("double") instanceof Double number) {
            return new Reply.Real(number);
        }
        if (table.get("big_number") instanceof String digits) {
            return new Reply.BigNumber(copied(digits));
        }
        if (table.get("verbatim_string") instanceof LuaTable verbatim
                && verbatim.get("format") instanceof String format
                && verbatim.get("string") instanceof String text) {
            return new Reply.Verbatim((copied(format) + "   ").substring(0, 3), copied(text));
        }
        // The copies below drop spare capacity, which the budget does not count.
        List<Reply> items = new ArrayList<>();
        if (table.get("map") instanceof LuaTable map) {
            map.forEach(
                    lua.budget(),
                    (key, value) ->
                            Collections.addAll(items, toReply(key, depth), toReply(value, depth)));
            return new Reply.MapOf(List.copyOf(items));
        }
        if (table.get("set") instanceof LuaTable set) {
            set.forEach(lua.budget(), (key, _) -> items.add(toReply(key, depth)));
            return new Reply.SetOf(List.copyOf(items));
        }
        for (int i = 1; table.item(i) != null; i++) {
            items.add(toReply(table.item(i), depth));
        }
        return new Reply.Array(List.copyOf(items));
    }

    private String copied(String text) {
        lua.budget().step(chargesBytes ? text.length() : 0);
        lua.budget().allocate(text.length());
        return text;
    }
}
