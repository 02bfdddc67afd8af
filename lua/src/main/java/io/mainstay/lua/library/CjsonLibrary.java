package io.mainstay.lua.library;

import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaValues;

import java.util.function.Function;

/// The `cjson` table. Its settings last for one run, whereas Redis keeps them until it restarts.
final class CjsonLibrary {

    private static final int MAX_DEPTH = 200;
    private static final int MAX_PRECISION = 14;
    private static final int INSTANCE_BYTES = 2_048;

    static final class Settings {
        int encodeMaxDepth = MAX_DEPTH;
        int decodeMaxDepth = MAX_DEPTH;
        int precision = MAX_PRECISION;
        boolean convertsSparseArrays;
        int sparseRatio = 2;
        int sparseSafeLength = 10;
        boolean decodesInvalidNumbers = true;

        /// `true`, `false` or `"null"`.
        Object encodesInvalidNumbers = false;
    }

    private CjsonLibrary() {}

    static LuaTable create() {
        return create(
                args ->
                        args.lua()
                                .attachment(Settings.class)
                                .orElseGet(() -> args.lua().attach(new Settings())));
    }

    private static LuaTable create(Function<LuaArguments, Settings> settings) {
        return new LuaTable()
                .put("null", LuaValues.JSON_NULL)
                .put("_NAME", "cjson")
                .put("_VERSION", "2.1.0")
                .define("new", CjsonLibrary::newInstance)
                .define(
                        "encode",
                        args ->
                                new CjsonEncoder(args.lua(), settings.apply(args))
                                        .encode(single(args).get(1)))
                .define(
                        "decode",
                        args ->
                                new CjsonDecoder(
                                                args.lua(),
                                                settings.apply(args),
                                                single(args).string(1))
                                        .decode())
                .define("encode_keep_buffer", args -> flag(args, true))
                .define("encode_sparse_array", args -> setSparseArrays(args, settings.apply(args)))
                .define("encode_max_depth", args -> setEncodeDepth(args, settings.apply(args)))
                .define("decode_max_depth", args -> setDecodeDepth(args, settings.apply(args)))
                .define("encode_number_precision", args -> setPrecision(args, settings.apply(args)))
                .define(
                        "encode_invalid_numbers",
                        args -> setEncodeInvalid(args, settings.apply(args)))
                .define(
                        "decode_invalid_numbers",
                        args -> setDecodeInvalid(args, settings.apply(args)));
    }

    private static Object newInstance(LuaArguments args) {
        args.budget().allocate(INSTANCE_BYTES);
        Settings own = new Settings();
        return create(_ -> own);
    }

    private static Object setSparseArrays(LuaArguments args, Settings settings) {
        settings.convertsSparseArrays = flag(args, settings.convertsSparseArrays);
        settings.sparseRatio = integer(args, 2, settings.sparseRatio, 0, Integer.MAX_VALUE);
        settings.sparseSafeLength =
                integer(args, 3, settings.sparseSafeLength, 0, Integer.MAX_VALUE);
        return LuaValues.of(
                settings.convertsSparseArrays,
                (double) settings.sparseRatio,
                (double) settings.sparseSafeLength);
    }

    private static double setEncodeDepth(LuaArguments args, Settings settings) {
        settings.encodeMaxDepth = integer(args, 1, settings.encodeMaxDepth, 1, MAX_DEPTH);
        return settings.encodeMaxDepth;
    }

    private static double setDecodeDepth(LuaArguments args, Settings settings) {
        settings.decodeMaxDepth = integer(args, 1, settings.decodeMaxDepth, 1, MAX_DEPTH);
        return settings.decodeMaxDepth;
    }

    private static double setPrecision(LuaArguments args, Settings settings) {
        settings.precision = integer(args, 1, settings.precision, 1, MAX_PRECISION);
        return settings.precision;
    }

    private static Object setEncodeInvalid(LuaArguments args, Settings settings) {
        if (args.get(1) != null) {
            settings.encodesInvalidNumbers =
                    "null".equals(args.get(1)) ? "null" : flag(args, false);
        }
        return settings.encodesInvalidNumbers;
    }

    private static boolean setDecodeInvalid(LuaArguments args, Settings settings) {
        settings.decodesInvalidNumbers = flag(args, settings.decodesInvalidNumbers);
        return settings.decodesInvalidNumbers;
    }

    private static LuaArguments single(LuaArguments args) {
        args.check(args.count() == 1, 1, "expected 1 argument");
        return args;
    }

    private static int integer(LuaArguments args, int n, int current, int min, int max) {
        int value = args.intValue(n, current);
        args.check(
                value >= min && value <= max, n, "expected integer between " + min + " and " + max);
        return value;
    }

    private static boolean flag(LuaArguments args, boolean current) {
        if (args.get(1) instanceof Boolean flag) {
            return flag;
        }
        String option = args.string(1, current ? "on" : "off");
        args.check(
                option.equals("on") || option.equals("off"), 1, "invalid option '" + option + "'");
        return option.equals("on");
    }
}
