package io.mainstay.gateway.script;

import io.mainstay.gateway.script.ScriptLookups.JwtCheck;
import io.mainstay.gateway.token.JwtRule;
import io.mainstay.gateway.token.TokenRule;
import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaState;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaValues;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.util.function.Supplier;

/// The global `jwt`, which verifies tokens with the key in the filter's arguments.
final class JwtLibrary {

    private static final int HMAC_STEPS = 5_000;
    private static final int SIGNATURE_STEPS = 30_000;

    /// Lua prints a number with 14 digits, which would give two users the same Snowflake id.
    private static final double MIN_INEXACT_INTEGER = 1e14;

    private static final JsonMapper MAPPER = JsonMapper.builder().build();

    private JwtLibrary() {}

    static void addTo(LuaTable globals) {
        globals.put("jwt", new LuaTable().define("verify", JwtLibrary::verify).freeze());
    }

    private static Object verify(LuaArguments args) {
        ScriptRun run = ScriptRun.of(args);
        JwtRule rule = run.script.jwt();
        if (rule == null) {
            throw ScriptExit.failure(
                    500,
                    "jwt.verify needs the argument jwt.secret, jwt.secretBase64 or jwt.jwkSetUri");
        }
        String token = args.string(1, "");
        args.budget().step(rule instanceof TokenRule ? SIGNATURE_STEPS : HMAC_STEPS);
        args.budget().scan(token.length());
        Supplier<JwtCheck> verification =
                () -> run.lookups.verify(token, rule, run.request.nowMs());
        JwtCheck check = verification.get();
        if (check instanceof JwtCheck.UnknownKey unknown) {
            return run.await(
                    () -> unknown.download().get().thenApply(_ -> true),
                    _ -> results(args.lua(), verification.get()));
        }
        return results(args.lua(), check);
    }

    private static @Nullable Object[] results(LuaState lua, JwtCheck check) {
        return switch (check) {
            case JwtCheck.Verified(String claims) ->
                    LuaValues.of(toLua(lua, MAPPER.readTree(claims)));
            case JwtCheck.Rejected(String reason) -> LuaValues.of(null, reason);
            case JwtCheck.UnknownKey _ ->
                    LuaValues.of(null, "The token is signed with an unknown key");
        };
    }

    /// The parser limits the depth.
    private static @Nullable Object toLua(LuaState lua, JsonNode node) {
        if (node.isNull()) {
            return null;
        }
        if (node.isBoolean()) {
            return node.booleanValue();
        }
        if (node.isNumber() && Math.abs(node.doubleValue()) < MIN_INEXACT_INTEGER) {
            return node.doubleValue();
        }
        if (node.isValueNode()) {
            return ScriptStrings.ofText(lua, node.asString());
        }
        LuaTable table = lua.newTable();
        if (node.isArray()) {
            node.forEach(item -> lua.append(table, toLua(lua, item)));
        } else {
            node.forEachEntry(
                    (name, value) ->
                            lua.rawSet(table, ScriptStrings.ofText(lua, name), toLua(lua, value)));
        }
        return table;
    }
}
