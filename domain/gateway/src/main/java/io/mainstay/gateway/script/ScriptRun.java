package io.mainstay.gateway.script;

import io.mainstay.gateway.caller.Caller;
import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.GatewayResponse;
import io.mainstay.lua.library.LuaSandbox;
import io.mainstay.lua.runtime.LuaArguments;
import io.mainstay.lua.runtime.LuaException;
import io.mainstay.lua.runtime.LuaLimitException;
import io.mainstay.lua.runtime.LuaState;
import io.mainstay.lua.runtime.LuaThread;
import io.mainstay.lua.runtime.LuaValues;
import io.mainstay.lua.runtime.NativeFunction;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;

/// One run of a script on a request or a response.
///
/// The script is a coroutine. A lookup suspends it, and the caller resumes it with the same budget
/// when the result is there. Confined to the request's event loop.
public final class ScriptRun {

    private static final int MAX_LOOKUPS = 16;

    /// Bounds the headers, paths and variables that a script sets, which outlive its budget.
    private static final int MAX_OUTPUT_BYTES = 32 << 10;

    /// The globals and stacks, and a pending lookup.
    private static final int OVERHEAD_BYTES = 4 << 10;

    private static final LuaSandbox SANDBOX =
            new LuaSandbox(
                    globals -> {
                        // A script's own yield could not be distinguished from a lookup's.
                        globals.put("coroutine", null);
                        HttpLibrary.addTo(globals);
                        RedisReadLibrary.addTo(globals);
                        JwtLibrary.addTo(globals);
                    });

    private static final NativeFunction CREATE_THREAD = new NativeFunction(LuaThread::create);

    /// @param results converts the completed lookup to the results of the suspended function
    private record Suspension(CompletableFuture<?> lookup, Supplier<@Nullable Object[]> results) {}

    final GatewayScript script;
    final GatewayRequest request;
    final ScriptLookups lookups;

    /// `null` in a request script.
    final @Nullable GatewayResponse response;

    private final LuaState lua;
    private final StringBuilder output = new StringBuilder();
    private Caller caller;
    private @Nullable LuaThread thread;
    private @Nullable Suspension suspension;
    private int lookupCount;

    public ScriptRun(
            GatewayScript script,
            GatewayRequest request,
            @Nullable GatewayResponse response,
            Caller caller,
            ScriptLookups lookups) {
        this.script = script;
        this.request = request;
        this.response = response;
        this.caller = caller;
        this.lookups = lookups;
        lua =
                SANDBOX.open(
                        script.maxSteps(),
                        script.maxBytes(),
                        Double.doubleToLongBits(request.randomValue()));
        lua.attach(this);
    }

    static ScriptRun of(LuaArguments args) {
        return args.lua().attachment(ScriptRun.class).orElseThrow();
    }

    /// Returns the run for a function that only a request script may call.
    static ScriptRun ofRequest(LuaArguments args) {
        ScriptRun run = of(args);
        if (run.response != null) {
            throw args.lua().error("this function is not available in a ResponseScript");
        }
        return run;
    }

    /// Starts the script, or continues it after [ScriptOutcome.Waiting].
    public ScriptOutcome resume() {
        try {
            @Nullable Object[] results = runCoroutine();
            if (suspension != null) {
                return new ScriptOutcome.Waiting(suspension.lookup);
            }
            // The author of `return false` or `return 401` did not mean to admit the request.
            return Arrays.stream(results).allMatch(Objects::isNull)
                    ? new ScriptOutcome.Passed()
                    : new ScriptOutcome.Failed(
                            500,
                            "the script returned a value: return nothing to continue, or call respond");
        } catch (ScriptExit exit) {
            return exit.outcome;
        } catch (LuaException | LuaLimitException e) {
            return new ScriptOutcome.Failed(500, String.valueOf(e.getMessage()));
        } catch (RuntimeException e) {
            return new ScriptOutcome.Failed(500, e.toString());
        }
    }

    private @Nullable Object[] runCoroutine() {
        if (thread == null) {
            thread = (LuaThread) lua.callForValue(CREATE_THREAD, lua.load(script.code()));
        }
        LuaThread coroutine = Objects.requireNonNull(thread);
        Suspension completed = suspension;
        suspension = null;
        // The budget measures what the main stack reaches, so the function captures the coroutine.
        return lua.call(
                new NativeFunction(
                        _ ->
                                coroutine.resume(
                                        completed == null
                                                ? LuaValues.NONE
                                                : completed.results.get()),
                        coroutine));
    }

    /// Starts a lookup, and suspends the script when the calling native function returns.
    <T> Object await(
            Supplier<CompletableFuture<T>> start, Function<T, @Nullable Object[]> results) {
        if (++lookupCount > MAX_LOOKUPS) {
            throw ScriptExit.failure(500, "the script made more than " + MAX_LOOKUPS + " lookups");
        }
        try {
            lua.currentThread().suspend(LuaValues.NONE);
        } catch (LuaException nested) {
            throw ScriptExit.failure(
                    500, "a lookup cannot run inside pcall, a metamethod or a callback");
        }
        CompletableFuture<T> lookup = start.get();
        suspension = new Suspension(lookup, () -> results.apply(lookup.join()));
        return LuaValues.NONE;
    }

    /// Records a value that the script stores outside of Lua.
    void addOutput(String name, String value) {
        lua.budget().scan(name.length() + (long) value.length());
        output.append(name).append(':').append(value.length()).append(':').append(value);
        if (output.length() > MAX_OUTPUT_BYTES) {
            throw ScriptExit.failure(
                    500,
                    "the script set more than "
                            + MAX_OUTPUT_BYTES
                            + " bytes of headers and variables");
        }
    }

    /// Returns an encoding of everything that the script has set.
    public String output() {
        return output.toString();
    }

    public Caller caller() {
        return caller;
    }

    void caller(Caller authenticated) {
        caller = authenticated;
    }

    /// Estimates the heap of the suspended script.
    public long heapBytes() {
        return OVERHEAD_BYTES + lua.budget().usedBytes() + 2L * output.length();
    }
}
