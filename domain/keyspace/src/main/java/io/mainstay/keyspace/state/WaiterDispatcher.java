package io.mainstay.keyspace.state;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyspaceEvent;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.PopTicket;
import io.mainstay.keyspace.view.PoppedElements;
import io.mainstay.keyspace.view.StreamGroup;
import io.mainstay.keyspace.view.StreamValue;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedSet;

/// Serves the tickets that wait for the keys which one command has made ready, oldest first, and then
/// those of the lists that these fill. Confined to the apply thread.
///
/// Every consumer group gets each entry, so the work for streams is bounded. Beyond the bound a
/// consumer's ticket is removed, and its node runs the command again.
final class WaiterDispatcher {
    private static final byte[] FIRST_GROUP = {};

    private final KeyspaceMachine machine;
    private final ClusterClientEditor editor;
    private final SequencedSet<KeyspaceEvent> pending = new LinkedHashSet<>();
    private long remainingStreamSteps = Budget.MAX_STEPS;

    WaiterDispatcher(KeyspaceMachine machine, ClusterClientEditor editor) {
        this.machine = machine;
        this.editor = editor;
    }

    void dispatch(List<KeyspaceEvent> events) {
        addReadiness(events);
        while (!pending.isEmpty()) {
            switch (pending.removeFirst()) {
                case KeyspaceEvent.KeyReady(String namespace, int database, Bytes key) ->
                        serveKey(new DatabaseId(namespace, database), key.array());
                case KeyspaceEvent.DatabaseReplaced(String namespace, int database) ->
                        editor.clients.tickets().waitsIn(namespace, database).stream()
                                .map(wait -> new Bytes(wait.key()))
                                .distinct()
                                .forEach(
                                        key ->
                                                serveKey(
                                                        new DatabaseId(namespace, database),
                                                        key.array()));
                case KeyspaceEvent.Message _ -> {}
            }
        }
    }

    /// Keeps only keys with waiters, which bounds the set.
    private void addReadiness(List<KeyspaceEvent> events) {
        for (KeyspaceEvent event : events) {
            if (event instanceof KeyspaceEvent.DatabaseReplaced
                    || (event instanceof KeyspaceEvent.KeyReady ready
                            && hasWaiter(
                                    new DatabaseId(ready.namespace(), ready.database()),
                                    ready.key().array()))) {
                pending.add(event);
            }
        }
    }

    private boolean hasWaiter(DatabaseId database, byte[] key) {
        return firstPop(database, key) != null || firstConsumer(database, key, FIRST_GROUP) != null;
    }

    private @Nullable PopTicket firstPop(DatabaseId database, byte[] key) {
        KeyEntry entry = machine.liveEntry(database, key);
        return entry == null || entry.value() instanceof StreamValue
                ? null
                : editor.clients
                        .tickets()
                        .firstWaiter(
                                database.namespace(),
                                database.number(),
                                key,
                                entry.value().typeName());
    }

    private @Nullable PopTicket firstConsumer(DatabaseId database, byte[] key, byte[] fromGroup) {
        return editor.clients
                .tickets()
                .firstConsumer(database.namespace(), database.number(), key, fromGroup);
    }

    private void serveKey(DatabaseId database, byte[] key) {
        byte[] group = FIRST_GROUP;
        while (firstConsumer(database, key, group) instanceof PopTicket ticket) {
            group = ticket.request().group();
            if (machine.liveEntry(database, key) instanceof KeyEntry entry
                    && entry.value() instanceof StreamValue stream
                    && stream.group(new Bytes(group)) instanceof StreamGroup found
                    && !stream.hasUndelivered(found)) {
                // The lowest name after this one.
                group = Arrays.copyOf(group, group.length + 1);
            } else if (remainingStreamSteps > 0) {
                Execution execution = machine.beginForClient(database, machine.memory().maxBytes());
                serve(ticket, execution);
                remainingStreamSteps -= execution.budget().used();
            } else {
                editor.remove(ticket.id());
                machine.onWoken(ticket.id());
            }
        }
        while (firstPop(database, key) instanceof PopTicket ticket) {
            // The memory limit admitted it when it blocked.
            serve(ticket, machine.beginForClient(database, Long.MAX_VALUE));
        }
    }

    private void serve(PopTicket ticket, Execution execution) {
        Reply reply = execution.execute(ticket.request().command().toArray(byte[][]::new));
        List<PoppedElements> popped = execution.popped();
        if (reply instanceof Reply.Failure(String message)) {
            editor.put(new PopTicket(ticket.id(), ticket.request(), List.of(), message, false));
        } else if (!popped.isEmpty()
                && editor.tryHold(ticket.id(), ticket.request(), popped, false)) {
            // A pop deletes nothing that may return, so the index differs only by this ticket.
            execution.returnable().setIndex(editor.clients.returnable());
            machine.commit(execution);
            addReadiness(execution.events());
        } else {
            editor.remove(ticket.id());
        }
        machine.onWoken(ticket.id());
    }
}
