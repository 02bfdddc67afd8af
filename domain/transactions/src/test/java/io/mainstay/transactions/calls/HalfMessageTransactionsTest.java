package io.mainstay.transactions.calls;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.HalfMessageStore.MessageKey;
import io.mainstay.messaging.api.HalfMessageStore.PreparedMessage;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.command.GlobalTransactionCommand;
import io.mainstay.transactions.state.TransactionMachine;
import io.mainstay.transactions.view.GlobalTransactionView;

import org.junit.jupiter.api.Test;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Tests the half messages that are held while a cluster is finalized.
class HalfMessageTransactionsTest {

    private static final MessageKey ANN = new MessageKey("/", "ann", "order-1");
    private static final MessageKey BOB = new MessageKey("/", "bob", "order-1");

    private final TransactionMachine machine =
            new TransactionMachine(new GlobalTransactionView(), _ -> {});
    private final Set<String> prepared = new LinkedHashSet<>();
    private int level = FormatLevel.V0_4;
    private long offset;

    private final HalfMessageTransactions store =
            new HalfMessageTransactions(
                    (GlobalTransactionCoordinator)
                            Proxy.newProxyInstance(
                                    getClass().getClassLoader(),
                                    new Class<?>[] {GlobalTransactionCoordinator.class},
                                    (_, method, arguments) -> coordinate(method, arguments)),
                    () -> level);

    @SuppressWarnings("unchecked")
    private Object coordinate(Method method, Object[] arguments) {
        if (method.getName().equals("defaultPolicy")) {
            return TransactionPolicy.DEFAULT;
        }
        String gid =
                arguments[0] instanceof TransactionDraft draft
                        ? draft.gid()
                        : (String) arguments[0];
        switch (method.getName()) {
            case "findLocal" -> {
                return Optional.ofNullable(machine.find(gid));
            }
            case "prepare" -> {
                prepared.add(gid);
                machine.apply(
                        ++offset,
                        0,
                        new GlobalTransactionCommand.Prepare((TransactionDraft) arguments[0]));
            }
            case "submit" ->
                    machine.apply(
                            ++offset,
                            0,
                            new GlobalTransactionCommand.Submit((TransactionDraft) arguments[0]));
            case "abort" -> machine.apply(++offset, 0, new GlobalTransactionCommand.Abort(gid, ""));
            default -> assertThat(method.getName()).isEqualTo("read");
        }
        GlobalTransaction found = machine.find(gid);
        ((Consumer<Result<GlobalTransaction>>) arguments[arguments.length - 1])
                .accept(
                        found == null
                                ? new Result.Rejected<>(Result.Kind.NOT_FOUND, "")
                                : new Result.Applied<>(found));
        return null;
    }

    private boolean hold(MessageKey key) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        store.prepare(
                new PreparedMessage(
                        key,
                        "checks",
                        new ComposedMessage(
                                "", "orders", MessageProperties.NONE, new byte[1], -1, null)),
                done::complete);
        return done.join();
    }

    private boolean resolve(MessageKey key, boolean send) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        store.resolve(key, send, done::complete);
        return done.join();
    }

    @Test
    void messageOfAnOlderLevelStaysWithItsUser() {
        assertThat(hold(ANN)).isTrue();
        assertThat(hold(BOB)).isFalse();
        assertThat(resolve(BOB, false)).isFalse();
        assertThat(resolve(new MessageKey("other", "ann", "order-1"), false)).isFalse();

        level = FormatLevel.V0_5;
        assertThat(hold(ANN)).isTrue();
        assertThat(prepared).containsExactly("order-1");
        assertThat(hold(BOB)).isTrue();
        assertThat(resolve(BOB, false)).isTrue();
        assertThat(resolve(ANN, true)).isTrue();
        assertThat(prepared)
                .extracting(gid -> machine.find(gid).status())
                .containsExactly(TransactionStatus.SUBMITTED, TransactionStatus.FAILED);
    }
}
