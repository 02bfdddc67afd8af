package io.mainstay.head.http.redis;

import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ByteText;
import io.mainstay.head.http.router.Default;
import io.mainstay.head.http.router.EmptyJson;
import io.mainstay.head.http.router.Range;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Creates a key, or changes one element or the TTL of a key.
///
/// A script compares what the caller has read with what is stored, and writes in the same log entry.
/// A value that was changed meanwhile, or that the caller saw truncated, therefore is a conflict.
/// Changes of other elements are none, so a busy hash can be edited.
final class RedisEditCall {

    /// Room for the old and the new value of the longest string that is shown whole, with every byte escaped.
    private static final int BODY_BYTES = 1 << 20;

    /// A century. The deadline stays exact in the numbers of Lua and JavaScript.
    private static final long MAX_TTL_MS = 36_500 * 86_400_000L;

    private static final List<String> OPERATIONS =
            List.of("create", "add", "replace", "remove", "expire");
    private static final List<String> TYPES =
            List.of("string", "hash", "list", "set", "zset", "stream");

    /// Returns the reason for a conflict, or nothing. A renamed element is added before the old one is
    /// removed, because a key that becomes empty loses its TTL.
    private static final String SCRIPT =
            """
            local operation, kind, label, value, oldLabel, oldValue, ttl, oldDeadline = unpack(ARGV)
            local function call(name, ...) return redis.call(name, KEYS[1], ...) end
            local function remove(name, id) return function() call(name, id) end end
            local editor = ({
              string = {
                unchanged = function() return call('STRLEN') == #oldValue and call('GET') == oldValue end,
                put = function() call('SET', value, 'KEEPTTL') end},
              hash = {
                renames = label ~= oldLabel,
                exists = function() return call('HEXISTS', label) == 1 end,
                unchanged = function() return call('HGET', oldLabel) == oldValue end,
                put = function() call('HSET', label, value) end,
                remove = remove('HDEL', oldLabel)},
              set = {
                renames = value ~= oldValue,
                exists = function() return call('SISMEMBER', value) == 1 end,
                unchanged = function() return call('SISMEMBER', oldValue) == 1 end,
                put = function() call('SADD', value) end,
                remove = remove('SREM', oldValue)},
              zset = {
                renames = value ~= oldValue,
                exists = function() return call('ZSCORE', value) end,
                unchanged = function() return call('ZSCORE', oldValue) == oldLabel end,
                put = function() call('ZADD', label, value) end,
                remove = remove('ZREM', oldValue)},
              list = {
                unchanged = function() return call('LINDEX', oldLabel) == oldValue end,
                put = function()
                  if operation == 'replace' then call('LSET', oldLabel, value) else call('RPUSH', value) end
                end,
                remove = function()
                  local marker = 'removed'
                  while call('LPOS', marker) do marker = redis.sha1hex(marker) end
                  call('LSET', oldLabel, marker)
                  call('LREM', 1, marker)
                end},
              stream = {
                unchanged = function() return #call('XRANGE', oldLabel, oldLabel, 'COUNT', 1) == 1 end,
                put = function() call('XADD', '*', label, value) end,
                remove = remove('XDEL', oldLabel)}})[kind]

            local stored = call('TYPE').ok
            if operation == 'create' then
              if stored ~= 'none' then return 'the key already exists' end
            elseif stored ~= kind then
              return 'the key has expired, or was deleted or replaced'
            end
            if operation == 'expire' then
              if math.max(0, call('PEXPIRETIME')) ~= tonumber(oldDeadline) then
                return 'the TTL was changed since it was read'
              end
              if ttl == '0' then call('PERSIST') end
            elseif (operation == 'replace' or operation == 'remove') and not editor.unchanged() then
              return 'the value was changed since it was read'
            elseif operation == 'remove' then
              editor.remove()
            else
              local renames = operation == 'replace' and editor.renames
              if (operation == 'add' or renames) and editor.exists and editor.exists() then
                return 'the element already exists'
              end
              editor.put()
              if renames then editor.remove() end
            end
            if ttl ~= '0' then call('PEXPIRE', ttl) end
            """;

    private record EditBody(
            String operation,
            String type,
            @Nullable String label,
            @Nullable String value,
            @Nullable String oldLabel,
            @Nullable String oldValue,
            @Range(min = 1, max = MAX_TTL_MS) @Default(number = 0) long ttlMs,
            @Range(min = 1, max = Long.MAX_VALUE) @Default(number = 0) long oldExpiresAtMs) {}

    private RedisEditCall() {}

    static void run(KeyspaceAdminCall call) {
        call.request().readBody(BODY_BYTES, EditBody.class, body -> edit(call, body));
    }

    private static byte[][] scriptCall(byte[] key, EditBody body) throws BadRequestException {
        String operation = oneOf("operation", body.operation(), OPERATIONS);
        String type =
                oneOf(
                        "type",
                        body.type(),
                        TYPES.stream().filter(each -> supports(each, operation)).toList());
        boolean expires = operation.equals("expire");
        boolean hasNew = !expires && !operation.equals("remove");
        boolean hasOld = operation.equals("replace") || operation.equals("remove");
        boolean hasLabel = !type.equals("string") && !type.equals("set");
        rejectUnused("ttlMs", body.ttlMs() != 0, expires || operation.equals("create"));
        rejectUnused("oldExpiresAtMs", body.oldExpiresAtMs() != 0, expires);
        return KeyspaceAdminCall.command(
                "EVAL",
                SCRIPT,
                1,
                key,
                operation,
                type,
                bytes("label", body.label(), hasNew && hasLabel && !type.equals("list")),
                bytes("value", body.value(), hasNew),
                bytes("oldLabel", body.oldLabel(), hasOld && hasLabel),
                bytes("oldValue", body.oldValue(), hasOld && !type.equals("stream")),
                body.ttlMs(),
                body.oldExpiresAtMs());
    }

    private static void edit(KeyspaceAdminCall call, EditBody body) throws BadRequestException {
        byte[] key = RedisKeyCalls.key(call.request());
        call.executeUnchecked(
                scriptCall(key, body),
                reply -> {
                    Reply outcome = outcomeOf(reply);
                    call.audit(
                            "edit (%s) of Redis key %s"
                                    .formatted(body.operation(), call.describe(key)),
                            outcome);
                    if (call.requireSuccess(outcome)) {
                        call.request().respond(200, new EmptyJson());
                    }
                });
    }

    private static Reply outcomeOf(Reply reply) {
        return switch (reply) {
            case Reply.Bulk(byte[] conflict) ->
                    new Reply.Failure("CONFLICT " + Bytes.latin1(conflict));
            // The position in the script means nothing to the caller.
            case Reply.Failure(String message) ->
                    new Reply.Failure(message.split(" script: ", 2)[0]);
            default -> Reply.OK;
        };
    }

    private static boolean supports(String type, String operation) {
        return switch (operation) {
            case "add", "remove" -> !type.equals("string");
            case "replace" -> !type.equals("stream");
            default -> true;
        };
    }

    private static String oneOf(String field, String value, List<String> allowed)
            throws BadRequestException {

        if (!allowed.contains(value)) {
            throw new BadRequestException(
                    field,
                    field + " has an invalid value: '" + value + "'",
                    String.join(", ", allowed));
        }
        return value;
    }

    private static byte[] bytes(String field, @Nullable String text, boolean isUsed)
            throws BadRequestException {
        rejectUnused(field, text != null, isUsed);
        if (text == null && isUsed) {
            throw new BadRequestException(
                    field, field + " is missing", "a string, which may be empty");
        }
        return ByteText.decode(text == null ? "" : text);
    }

    private static void rejectUnused(String field, boolean isPresent, boolean isUsed)
            throws BadRequestException {
        if (isPresent && !isUsed) {
            throw new BadRequestException(
                    field, field + " does not apply to this operation and type", "");
        }
    }
}
