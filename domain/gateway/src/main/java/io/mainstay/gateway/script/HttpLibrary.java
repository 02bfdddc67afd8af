package io.mainstay.gateway.script;

import io.mainstay.gateway.caller.Caller;
import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.gateway.http.PercentEncoding;
import io.mainstay.gateway.match.PathPattern;
import io.mainstay.gateway.match.PredicateFactory;
import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaValues;
import io.mainstay.lua.runtime.NativeFunction;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/// The globals `request`, `response`, `respond` and `url`.
final class HttpLibrary {

    private static final int PATTERN_STEPS = 200;

    private HttpLibrary() {}

    static void addTo(LuaTable globals) {
        globals.put("request", requestTable().freeze())
                .put("response", responseTable().freeze())
                .put("url", urlTable().freeze())
                .define("respond", HttpLibrary::respond);
    }

    private static LuaTable requestTable() {
        return headerTable(
                        args -> request(args).fields(),
                        args -> ScriptRun.ofRequest(args).request.fields())
                .define("method", getter(GatewayRequest::method))
                .define("path", getter(GatewayRequest::path))
                .define("target", getter(GatewayRequest::originalTarget))
                .define(
                        "address",
                        getter(request -> request.client().getAddress().getHostAddress()))
                .define("time", args -> request(args).nowMs() / 1_000.0)
                .define("matches", HttpLibrary::matches)
                .define("query", HttpLibrary::query)
                .define("cookie", HttpLibrary::cookie)
                .define("body", HttpLibrary::body)
                .define("variable", HttpLibrary::variable)
                .define("caller", HttpLibrary::caller)
                .define("set_path", HttpLibrary::setPath)
                .define("set_variable", HttpLibrary::setVariable)
                .define("set_caller", HttpLibrary::setCaller);
    }

    private static LuaTable responseTable() {
        return headerTable(args -> response(args).fields(), args -> response(args).fields())
                .define("status", args -> (double) response(args).status())
                .define("set_status", HttpLibrary::setStatus);
    }

    private static LuaTable urlTable() {
        return new LuaTable()
                .define("encode", HttpLibrary::encode)
                .define("decode", HttpLibrary::decode);
    }

    private static LuaTable headerTable(
            Function<LuaArguments, HeaderFields> readable,
            Function<LuaArguments, HeaderFields> writable) {
        return new LuaTable()
                .define("header", args -> header(args, readable.apply(args)))
                .define("set_header", args -> setHeader(args, writable.apply(args)))
                .define(
                        "add_header",
                        args ->
                                addHeader(
                                        args, writable.apply(args), args.string(1), args.string(2)))
                .define("remove_header", args -> removeHeader(args, writable.apply(args)));
    }

    private static NativeFunction.Body getter(Function<GatewayRequest, String> part) {
        return args -> ScriptStrings.ofWire(args.lua(), part.apply(request(args)));
    }

    private static GatewayRequest request(LuaArguments args) {
        return ScriptRun.of(args).request;
    }

    private static GatewayResponse response(LuaArguments args) {
        GatewayResponse response = ScriptRun.of(args).response;
        if (response == null) {
            throw args.lua().error("a RequestScript has no response");
        }
        return response;
    }

    /// Joins repeated headers. A script must not approve one value while the service reads another.
    private static @Nullable Object header(LuaArguments args, HeaderFields fields) {
        args.budget().step(fields.size());
        args.budget().scan(args.string(1).length());
        List<String> values = fields.all(args.string(1));
        return values.isEmpty()
                ? null
                : ScriptStrings.ofWire(args.lua(), String.join(", ", values));
    }

    private static Object setHeader(LuaArguments args, HeaderFields fields) {
        removeHeader(args, fields);
        return addHeader(args, fields, args.string(1), args.string(2));
    }

    private static Object removeHeader(LuaArguments args, HeaderFields fields) {
        checkName(args, args.string(1));
        args.budget().step(fields.size());
        args.budget().scan(fields.wireBytes());
        fields.removeWithAliases(args.string(1));
        return LuaValues.NONE;
    }

    private static Object addHeader(
            LuaArguments args, HeaderFields fields, String name, String value) {
        checkName(args, name);
        ScriptRun.of(args).addOutput(name, value);
        if (!HeaderFields.isValidValue(value)) {
            throw args.lua().error("the header " + name + " has a control character");
        }
        fields.add(name, value);
        return LuaValues.NONE;
    }

    private static void checkName(LuaArguments args, String name) {
        args.budget().scan(name.length());
        if (!HeaderFields.isEditable(name)) {
            throw args.lua().error("a script cannot change the header '" + name + "'");
        }
    }

    private static boolean matches(LuaArguments args) {
        GatewayRequest request = request(args);
        for (int n = 1; n <= args.count(); n++) {
            String pattern = ScriptStrings.text(args, n);
            args.check(isLinear(pattern), n, "a segment may have one *, and no variable");
            args.budget().step(PATTERN_STEPS + pattern.length() + request.path().length() / 16);
            try {
                if (PathPattern.of(pattern).match(request.tokens()) != null) {
                    return true;
                }
            } catch (BadClauseException e) {
                throw args.invalid(n, String.valueOf(e.getMessage()));
            }
        }
        return false;
    }

    /// Other patterns can backtrack, at a cost that the budget does not see.
    private static boolean isLinear(String pattern) {
        return pattern.indexOf('{') < 0
                && Arrays.stream(pattern.split("/", -1))
                        .allMatch(
                                segment ->
                                        segment.equals("**")
                                                || segment.indexOf('*')
                                                        == segment.lastIndexOf('*'));
    }

    private static @Nullable Object query(LuaArguments args) {
        args.budget().scan(request(args).target().length());
        List<String> values = request(args).parameters().values(ScriptStrings.text(args, 1));
        return values.isEmpty() ? null : ScriptStrings.ofText(args.lua(), String.join(",", values));
    }

    private static @Nullable Object cookie(LuaArguments args) {
        args.budget().scan(request(args).fields().wireBytes());
        List<String> values = PredicateFactory.cookies(request(args), args.string(1));
        return values.isEmpty() ? null : ScriptStrings.ofWire(args.lua(), values.getFirst());
    }

    private static Object body(LuaArguments args) {
        ScriptRun run = ScriptRun.ofRequest(args);
        int maxBytes = (int) (run.script.maxBytes() / 4);
        return run.await(
                () -> run.lookups.body(maxBytes),
                bytes -> {
                    if (bytes == null) {
                        throw ScriptExit.failure(
                                413, "the body has more than " + maxBytes + " bytes");
                    }
                    return LuaValues.of(ScriptStrings.ofBytes(args.lua(), bytes));
                });
    }

    private static @Nullable Object variable(LuaArguments args) {
        return ScriptStrings.ofText(
                args.lua(), request(args).variables().get(ScriptStrings.text(args, 1)));
    }

    private static @Nullable Object caller(LuaArguments args) {
        String name = ScriptRun.of(args).caller().name();
        return name.isEmpty() ? null : ScriptStrings.ofText(args.lua(), name);
    }

    private static Object setPath(LuaArguments args) {
        ScriptRun run = ScriptRun.ofRequest(args);
        String path = PercentEncoding.encodePath(ScriptStrings.text(args, 1));
        args.check(path.startsWith("/"), 1, "a path starts with /");
        args.budget().step(run.request.earlierPaths().size());
        run.addOutput("/", path);
        run.request.rewritePath(path);
        return LuaValues.NONE;
    }

    private static Object setVariable(LuaArguments args) {
        ScriptRun run = ScriptRun.ofRequest(args);
        String name = ScriptStrings.text(args, 1);
        String value = ScriptStrings.text(args, 2);
        args.check(!name.equals("caller"), 1, "use request.set_caller");
        args.budget().step(4L * run.request.variables().size());
        run.addOutput("{" + name + "}", value);
        run.request.addVariables(Map.of(name, value));
        return LuaValues.NONE;
    }

    private static Object setCaller(LuaArguments args) {
        ScriptRun run = ScriptRun.ofRequest(args);
        String name = ScriptStrings.text(args, 1);
        run.addOutput("{caller}", name);
        List<String> roles = new ArrayList<>();
        for (int n = 2; n <= args.count(); n++) {
            roles.add(ScriptStrings.text(args, n));
            run.addOutput("{role}", roles.getLast());
        }
        run.caller(new Caller(name, Map.of("roles", roles)));
        return LuaValues.NONE;
    }

    private static Object setStatus(LuaArguments args) {
        args.check(response(args).status() != 101, 1, "the status of an upgrade is fixed");
        response(args).status(status(args));
        return LuaValues.NONE;
    }

    private static int status(LuaArguments args) {
        long status = args.longValue(1);
        args.check(status >= 200 && status <= 599, 1, "status from 200 to 599 expected");
        return (int) status;
    }

    private static Object respond(LuaArguments args) {
        int status = status(args);
        byte[] body = args.string(2, "").getBytes(StandardCharsets.ISO_8859_1);
        HeaderFields fields = new HeaderFields();
        if (args.get(3) != null) {
            args.table(3)
                    .forEach(
                            args.budget(),
                            (name, value) -> {
                                args.check(
                                        name instanceof String && LuaValues.isStringLike(value),
                                        3,
                                        "header names and values expected");
                                addHeader(args, fields, (String) name, args.lua().describe(value));
                            });
        }
        if (body.length > 0 && !fields.has("content-type")) {
            boolean isJson = body[0] == '{' || body[0] == '[';
            fields.add("Content-Type", isJson ? "application/json" : "text/plain;charset=UTF-8");
        }
        throw new ScriptExit(new ScriptOutcome.Responded(status, fields, body));
    }

    private static @Nullable Object encode(LuaArguments args) {
        args.budget().step(args.string(1).length());
        return ScriptStrings.ofWire(
                args.lua(), PercentEncoding.encode(ScriptStrings.text(args, 1)));
    }

    private static @Nullable Object decode(LuaArguments args) {
        args.budget().step(args.string(1).length());
        return ScriptStrings.ofText(args.lua(), PercentEncoding.decode(args.string(1), true));
    }
}
