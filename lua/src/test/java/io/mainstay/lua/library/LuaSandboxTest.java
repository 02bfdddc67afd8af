package io.mainstay.lua.library;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.lua.compiler.LuaCompiler;
import io.mainstay.lua.compiler.LuaSyntaxException;
import io.mainstay.lua.runtime.LuaException;
import io.mainstay.lua.runtime.LuaLimitException;
import io.mainstay.lua.runtime.LuaState;
import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.FutureTask;

/// Checks limits and determinism. `ScriptDifferentialTest` compares the language with Valkey's.
class LuaSandboxTest {

    private static final LuaSandbox SANDBOX = new LuaSandbox(_ -> {});
    private static final long STEPS = 3_000_000;
    private static final long BYTES = 4 << 20;

    private static Object run(LuaState lua, String script) {
        return lua.callForValue(lua.load(LuaCompiler.compile(script, "test")));
    }

    private static Object run(String script) {
        return run(SANDBOX.open(STEPS, BYTES, 1), script);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "while true do end",
                "local function f() return f() end f()",
                "while true do pcall(error) end",
                "coroutine.resume(coroutine.create(function() repeat until false end))",
                "('a'):rep(50):find(('a*'):rep(50) .. 'b')",
                "('a'):rep(1e6):find(('a'):rep(1e5) .. 'b', 1, true)",
                "('('):rep(1e6):find('%b()')",
                "local a, b = ('a'):rep(1e6), ('a'):rep(1e6) for i = 1, 1e4 do assert(a == b) end",
                "local a = ('1'):rep(1e6) for i = 1, 1e4 do tonumber(a) end",
                "table.insert({}, -2e9, 1)",
                "local t = {} for i = 1, 1e4 do t[i] = i end while next(t) do t[next(t)] = nil end",
                "for i = 1, 1e5 do tostring(1e-300) end"
            })
    void stepLimitCannotBeCaught(String script) {
        assertThatThrownBy(() -> run("pcall(function() " + script + " end)"))
                .isInstanceOf(LuaLimitException.class)
                .hasMessageContaining("Step");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "('xx'):rep(2e9)",
                "local s = 'x' while true do s = s .. s end",
                "local t while true do t = {t} end",
                "local t = {} while true do t = setmetatable({}, t) end",
                "local t = {} for i = 1, 1e9 do t[-i] = i end",
                "local f while true do local g = f f = function() return g end end",
                "local function f(...) f(('x'):rep(1e5)) return ... end f()",
                "local t = {} for i = 1, 99 do t[i] = ('x'):rep(1e5):gmatch('.') end",
                "local t = {} for i = 1, 99 do t[i] = loadstring(('x=1 '):rep(500)) end",
                "local t = {} for i = 1, 99 do t[i] = coroutine.wrap(function(s) coroutine.yield() end) t[i](('x'):rep(1e5)) end",
                "('x'):rep(999):gsub('.', function() return ('y'):rep(1e5) end)",
                "local t = {('x'):rep(999)} for i = 1, 40 do t = {t, t} end cjson.encode(t)"
            })
    void memoryLimitCannotBeCaught(String script) {
        assertThatThrownBy(
                        () ->
                                run(
                                        SANDBOX.open(10 * STEPS, BYTES, 1),
                                        "pcall(function() " + script + " end)"))
                .isInstanceOf(LuaLimitException.class)
                .hasMessageContaining("Memory");
    }

    @Test
    void garbageDoesNotCountAsMemory() {
        assertThat(
                        run(
                                "local s = '' pcall(function() for i = 1, 3000 do s = s .. ('x'):rep(20) end end) return #s"))
                .isEqualTo(60_000.0);
    }

    /// Threads have at least 1 MiB by default. The repetitions make the JIT compiler change the size
    /// of the frames.
    @Test
    void deepestRecursionFitsHalfOfTheDefaultStack() throws Exception {
        String script =
                """
                local cycle = {} cycle[1] = cycle
                local function deepest()
                  return table.concat({
                    select(2, pcall(cjson.encode, cycle)),
                    select(2, pcall(cjson.decode, ('['):rep(2000))),
                    select(2, pcall(cmsgpack.unpack, ('\\145'):rep(2000))),
                    select(2, pcall(string.find, 'a', ('a?'):rep(2000))),
                    select(2, loadstring(('f{'):rep(300))),
                    select(2, loadstring(('a['):rep(300))),
                    select(2, loadstring(('repeat '):rep(300))),
                    select(2, loadstring(('if x then '):rep(300))),
                    select(2, loadstring(('x = function() '):rep(300))),
                    (select(2, pcall(pcall, type, 1)) or 'nested calls')}, ' ')
                end
                local function nest(n)
                  if n == 0 then return deepest() end
                  return (('x'):gsub('x', setmetatable({}, {__index = function() return nest(n - 1) end})))
                end
                return nest(48)
                """;
        for (int i = 0; i < 30; i++) {
            FutureTask<Object> task = new FutureTask<>(() -> run(script));
            Thread.ofPlatform().stackSize(512 << 10).start(task);
            assertThat((String) task.get())
                    .contains(
                            "excessive nesting",
                            "Found too many nested",
                            "stack overflow",
                            "too complex",
                            "syntax levels",
                            "nested calls");
        }
    }

    @Test
    void longChainsNeedNoRecursion() {
        assertThat(
                        run(
                                "local t = {n = 1} t.t = t return t"
                                        + ".t".repeat(30_000)
                                        + ".n"
                                        + "+1".repeat(30_000)))
                .isEqualTo(30_001.0);
    }

    @Test
    void settingsDoNotReachTheNextRun() {
        assertThat(run("cjson.encode_number_precision(2) return cjson.encode(1.25)"))
                .isEqualTo("1.2");
        assertThat(run("return cjson.encode(1.25)")).isEqualTo("1.25");
    }

    /// Replicas of two releases apply the same log. Once released, other results or costs need a new
    /// format level.
    @Test
    void resultsAndCostsNeverChange() {
        LuaState lua = SANDBOX.open(STEPS, BYTES, 1);
        Object result =
                run(
                        lua,
                        """
                local t, out = {z = 1, [{}] = 2, a = 3, [type] = 4, 5}, {}
                for k in pairs(t) do out[#out + 1] = tostring(k) end
                for i = 1, 500 do
                  local v = cmsgpack.unpack(cmsgpack.pack(cjson.decode(cjson.encode{i / 7, 2 ^ i, 1})))
                  table.sort(v, function(a, b) return a > b end)
                  t[i] = ('%5.1f'):format(v[2]):gsub('%d+', '<%0>') .. struct.pack('>I', bit.bnot(i))
                  pcall(coroutine.wrap(loadstring('error(...)')), t[i]:rep(500):upper())
                end
                return table.concat(out, ',') .. ' ' .. math.random(1e6) .. ' ' .. 0 / 0
                """);
        assertThat(List.of(result, lua.budget().usedSteps(), lua.budget().usedBytes()))
                .isEqualTo(
                        List.of(
                                "1,z,table: 0x00000001,a,function: 0x00000002 90 nan",
                                2_224_266L,
                                1_941_221L));
    }

    @Test
    void mutatedScriptsFailOnlyWithLuaErrors() throws InterruptedException {
        Fuzzer.ofText(
                        "local a, b = {1, x = 2, [3] = ...}, 0x1f a.x, a[b] = -b ^ 2, #a .. [=[s]=] --[[c]]",
                        "local function f(n, ...) if n < 1 then return ... elseif n then return f(n - 1, n, ...) end end f(9)",
                        "for i = 1, 9, 2 do for k, v in pairs{i} do repeat local x = k or v until x break end end",
                        "local c = coroutine.wrap(function(a) while a do a = coroutine.yield(a) end end) c(1) c()",
                        "return ('a(b)1 \\65'):gsub('(%a)%b()[^a-c]-()%f[%s]%1?', '%2'), ('abc'):find('b+', -2)",
                        "return ('%-5d %#x %.3g %q %5.1s %c'):format(1, 2, 3.5, 'q', 's', 65):sub(2, -2):byte(1, 9)",
                        "return struct.unpack('>!4Bc0i3sd', struct.pack('>!4Bc0i3sd', 1, 'a', -5, 's', 1.5), 1)",
                        "return cjson.encode(cjson.decode[[{\"a\": [1e3, -0.5, null, \"\\ud83d\\ude00\\n\"]}]])",
                        "return cmsgpack.pack(cmsgpack.unpack_limit('\\146\\129\\161a\\205\\1\\2\\220\\0\\1\\195', 2, 0))",
                        "local t = {3, 1, 2, 5} table.sort(t) table.insert(t, 2, 7) return select(-1, unpack(t, 1, 3))")
                .rejectingWith(
                        LuaSyntaxException.class, LuaException.class, LuaLimitException.class)
                .allocating(8 << 20)
                .run(
                        20_000,
                        input ->
                                run(
                                        SANDBOX.open(20_000, 1 << 20, 1),
                                        new String(input, StandardCharsets.ISO_8859_1)));
    }

    @Test
    void librariesFailOnlyWithLuaErrorsOnAnyArguments() {
        Object calls =
                run(
                        SANDBOX.open(Long.MAX_VALUE, 64 << 20, 1),
                        """
                local calls = 0
                local function any()
                  local values = {0, 1, -1, 2.5, 2 ^ 31, -2 ^ 63, 1e308, 0 / 0, '', 'a', '%', '\\0', '=', 'c0',
                    true, {}, {3, nil, 1}, {a = 1}, function() end, cjson.null, string}
                  return values[math.random(#values + 1)]
                end
                for _, library in ipairs{_G, string, table, math, coroutine, bit, struct, cjson, cmsgpack} do
                  for name, f in pairs(library) do
                    for i = 1, name == 'insert' and 0 or 300 do
                      math.randomseed(calls * 7919)
                      pcall(f, unpack({any(), any(), any(), any()}, 1, i % 5))
                      calls = calls + 1
                    end
                  end
                end
                return calls
                """);
        assertThat((Double) calls).isGreaterThan(30_000);
    }

    /// The numbers have the hash of `true`. Searching them all at each lookup would take hours.
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void collidingKeysOfAnotherTypeDoNotSlowLookups() {
        String script =
                """
                local t = {}
                for i = 1, 1e5 do t[struct.unpack('d', struct.pack('II', bit.bxor(i, 1231), i))] = 1 end
                while not t[true] do end
                """;
        assertThatThrownBy(() -> run(SANDBOX.open(10 * STEPS, 10 * BYTES, 1), script))
                .hasMessageContaining("Step");
    }
}
