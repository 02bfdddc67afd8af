package io.mainstay.keyspace.rules.script;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.Keyspace;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.List;

/// Checks where scripts differ from Redis's, and what depends on limits and permissions.
class ScriptCommandsTest {

    private static final String INCREMENT = "return redis.call('incr', 'n')";

    private Keyspace keyspace = Keyspace.empty(1, 2);
    private String namespace = "default";
    private long maxBytes = 1 << 30;
    private boolean isViewer;
    private Budget budget;

    private Reply run(String... command) {
        budget = new Budget(1_000_000);
        Execution execution =
                new Execution(keyspace, namespace, 0, false, 1_000, 7, maxBytes, budget);
        execution.setReadOnly(isViewer);
        Reply reply =
                execution.execute(Arrays.stream(command).map(Bytes::latin1).toArray(byte[][]::new));
        assertThat(execution.internalError()).isNull();
        keyspace = execution.keyspace();
        return reply;
    }

    private String error(String... command) {
        return ((Reply.Failure) run(command)).message();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "while true do end",
                "while true do pcall(redis.pcall, 'incr', 'n') end",
                "pcall(string.rep, 'x', 1e9)",
                "local t = {} t[1], t[2] = t, t return t"
            })
    void exceedingALimitUndoesTheScript(String rest) {
        assertThat(error("EVAL", "redis.call('incr', 'n') " + rest, "0")).contains("limit");
        assertThat(run("GET", "n")).isEqualTo(Reply.NULL);
    }

    @Test
    void compiledAndUncompiledScriptsCostTheSame() {
        String script =
                "return {tostring({}), math.random(1e9), tostring(os.clock()), collectgarbage('count')}";
        Keyspace start = keyspace;
        List<Object> uncompiled = List.of(run("EVAL", script, "0"), budget.remaining());
        keyspace = start;
        assertThat(List.of(run("EVAL", script, "0"), budget.remaining())).isEqualTo(uncompiled);
    }

    @Test
    void scriptsBelongToTheirNamespace() {
        String sha = Bytes.latin1(((Reply.Bulk) run("SCRIPT", "LOAD", INCREMENT)).bytes());
        assertThat(run("EVALSHA", sha, "0")).isEqualTo(Reply.ONE);
        namespace = "other";
        assertThat(error("EVALSHA", sha, "0")).startsWith("NOSCRIPT");
    }

    @Test
    void locksCanBeReleasedAtTheMemoryLimit() {
        run("SET", "lock", "holder");
        maxBytes = 1;
        assertThat(error("EVAL", INCREMENT, "0")).startsWith("OOM");
        assertThat(error("EVAL", "#!lua\nreturn 1", "0")).startsWith("OOM");
        assertThat(run("EVAL", "#!lua flags=allow-oom\n" + INCREMENT, "0")).isEqualTo(Reply.ONE);
        assertThat(run("EVAL", "return redis.call('del', 'lock')", "0")).isEqualTo(Reply.ONE);
        assertThat(fillScriptCache()).startsWith("OOM");
    }

    @Test
    void viewerCannotWriteThroughAScript() {
        isViewer = true;
        assertThat(error("EVAL", INCREMENT, "0")).startsWith("NOPERM");
        assertThat(error("EVAL", "return redis.call('sort', 'a', 'store', 'b')", "0"))
                .startsWith("NOPERM");
        assertThat(error("SCRIPT", "FLUSH")).startsWith("NOPERM");
        assertThat(run("EVAL", "return redis.acl_check_cmd('incr', 'n')", "0"))
                .isEqualTo(Reply.NULL);
        assertThat(fillScriptCache()).startsWith("NOPERM");
    }

    private String fillScriptCache() {
        String padding = " ".repeat(800_000);
        assertThat(
                        List.of(
                                run("SCRIPT", "LOAD", padding + "--1"),
                                run("SCRIPT", "LOAD", padding + "--2")))
                .hasOnlyElementsOfType(Reply.Bulk.class);
        return error("SCRIPT", "LOAD", padding + "--3");
    }

    @Test
    void replicationCannotBeTurnedOff() {
        assertThat(run("EVAL", "redis.set_repl(redis.REPL_ALL)", "0")).isEqualTo(Reply.NULL);
        assertThat(error("EVAL", "redis.set_repl(redis.REPL_NONE)", "0")).contains("set_repl");
    }
}
