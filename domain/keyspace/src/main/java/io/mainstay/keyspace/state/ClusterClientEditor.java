package io.mainstay.keyspace.state;

import io.mainstay.keyspace.api.BlockingWait;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyspaceEvent;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.rules.family.StreamDeliveries;
import io.mainstay.keyspace.view.ClusterClients;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.PopTicket;
import io.mainstay.keyspace.view.PopTicketIndex;
import io.mainstay.keyspace.view.PoppedElements;
import io.mainstay.keyspace.view.StreamValue;
import io.mainstay.keyspace.view.SubscriberIndex;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;

/// Applies the commands that change [ClusterClients]. Confined to the apply thread.
final class ClusterClientEditor {
    private static final Reply NO_ROOM =
            new Reply.Failure(
                    "OOM the blocked commands of all clients fill their share of the heap");

    private static final Reply ALREADY_CLAIMED =
            new Reply.Failure("ERR internal error: the command has already claimed its elements");

    private record Returned(DatabaseId database, PoppedElements elements) {}

    private final KeyspaceMachine machine;

    ClusterClients clients = ClusterClients.LEVEL_5;

    ClusterClientEditor(KeyspaceMachine machine) {
        this.machine = machine;
    }

    CommandOutcome setSubscribers(KeyspaceCommand.SetSubscribers command) {
        long run = command.run().id();
        long previous = clients.revisionOf(run);
        SubscriberIndex index = clients.subscribers();
        for (KeyspaceCommand.SubscriberCount each : command.counts()) {
            index =
                    index.with(
                            new SubscriberIndex.Row(
                                    each.namespace(), each.kind(), each.name(), run, each.count()));
        }
        clients =
                clients.with(index)
                        .withRun(
                                run,
                                new ClusterClients.Run(
                                        command.run().node(), command.revision(), false));
        return CommandOutcome.of(Reply.of(previous));
    }

    CommandOutcome pop(KeyspaceCommand.Pop command, long order) {
        PopTicket.Id id = new PopTicket.Id(command.run().id(), command.ticket());
        clients =
                clients.withRun(
                        id.run(),
                        new ClusterClients.Run(
                                command.run().node(), clients.revisionOf(id.run()), false));
        KeyspaceCommand.Execute execute = command.execute();
        PopTicket old = clients.tickets().find(id);
        if (old != null
                && old.isClaimed()
                && old.popped().getFirst().elements() instanceof StreamValue) {
            // The first claim has dropped the fields.

            return CommandOutcome.of(ALREADY_CLAIMED);
        }
        if (old != null && !old.popped().isEmpty()) {
            List<PoppedElements> served = clients.tickets().elementsOf(old);
            put(new PopTicket(id, old.request(), served, "", true));
            return replyFor(execute, served);
        }
        remove(id);
        if (old != null && !old.isWaiting()) {
            return new CommandOutcome(new Reply.Failure(old.error()), execute.database(), null);
        }
        Execution execution = machine.begin(execute, command.limitBytes());
        CommandOutcome outcome = machine.run(execute, execution);
        BlockingWait wait = outcome.blockingWait();
        if (wait == null) {
            // Even if the reply was dropped, so that the node can return the elements.
            List<PoppedElements> popped = execution.popped();
            if (!popped.isEmpty()) {
                tryHold(
                        id,
                        new PopTicket.Request(
                                order,
                                execute.namespace(),
                                execute.database(),
                                List.of(),
                                "",
                                List.of(),
                                new byte[0]),
                        popped,
                        true);
            }
            return outcome;
        }
        if (command.isLast()) {
            return CommandOutcome.of(outcome.reply());
        }
        PopTicket waiting =
                old != null
                        ? old
                        : new PopTicket(
                                id,
                                new PopTicket.Request(
                                        order,
                                        execute.namespace(),
                                        execute.database(),
                                        List.of(wait.retry()),
                                        wait.type(),
                                        wait.keys().stream().map(Bytes::array).toList(),
                                        wait.group()),
                                List.of(),
                                "",
                                false);
        if (clients.tickets().waits().usedBytes() + waiting.requestBytes()
                > machine.memory().maxClientBytes()) {
            return CommandOutcome.of(NO_ROOM);
        }
        put(waiting);
        return outcome;
    }

    private CommandOutcome replyFor(KeyspaceCommand.Execute command, List<PoppedElements> popped) {
        Execution scratch =
                machine.beginMaintenance(new DatabaseId(command.namespace(), command.database()));
        scratch.setResp3(command.isResp3());
        PoppedElements served = popped.getFirst();
        if (served.elements() instanceof StreamValue) {
            return CommandOutcome.of(StreamDeliveries.reply(scratch, popped));
        }
        // Runs the command on a database that has only its elements, and discards that database.
        scratch.flush(command.database());
        scratch.put(served.key(), served.elements(), KeyEntry.NO_DEADLINE);
        return CommandOutcome.of(CommandOutcome.run(command, scratch).reply());
    }

    /// Serves the waiters of the keys that the events make ready.
    void serve(List<KeyspaceEvent> events) {
        if (!clients.tickets().waits().isEmpty() && !events.isEmpty()) {
            new WaiterDispatcher(machine, this).dispatch(events);
        }
    }

    void release(KeyspaceCommand.ReleaseTickets command) {
        command.delivered().forEach(number -> remove(new PopTicket.Id(command.run(), number)));
        abandon(
                command.abandoned().stream()
                        .map(
                                number ->
                                        clients.tickets()
                                                .find(new PopTicket.Id(command.run(), number)))
                        .filter(Objects::nonNull)
                        .toList());
    }

    void drop(KeyspaceCommand.DropClients command) {
        ClusterClients.Run run = clients.runs().get(command.run());
        if (run == null) {
            return;
        }
        clients =
                clients.with(clients.subscribers().withoutRun(command.run()))
                        .withRun(
                                command.run(),
                                command.hasEnded()
                                        ? null
                                        : new ClusterClients.Run(run.node(), 0, true));
        List<PopTicket> unclaimed = new ArrayList<>();
        for (PopTicket ticket : clients.tickets().ofRun(command.run())) {
            if (!ticket.isClaimed()) {
                unclaimed.add(ticket);
                machine.onWoken(ticket.id());
            } else if (command.hasEnded()) {
                remove(ticket.id());
            }
        }
        abandon(unclaimed);
    }

    /// Ends the waits in a namespace, and returns the elements that no node has claimed.
    void abandonUnclaimed(String namespace) {
        List<PopTicket> unclaimed =
                clients.tickets().ofNamespace(namespace).stream()
                        .filter(ticket -> !ticket.isClaimed())
                        .toList();
        unclaimed.forEach(ticket -> machine.onWoken(ticket.id()));
        abandon(unclaimed);
    }

    /// Undoes the pops, the latest first, and only then serves other waiters.
    private void abandon(List<PopTicket> tickets) {
        TreeMap<Long, Returned> byVersion = new TreeMap<>();
        for (PopTicket ticket : tickets) {
            for (PoppedElements popped : ticket.popped()) {
                if (clients.returnable().remainderOf(ticket.request(), popped, machine.nowMs())
                        instanceof PoppedElements remainder) {
                    byVersion.put(remainder.version(), new Returned(databaseOf(ticket), remainder));
                }
            }
            remove(ticket.id());
        }
        List<KeyspaceEvent> events = new ArrayList<>();
        for (Returned returned : byVersion.descendingMap().values()) {
            Execution execution = machine.beginMaintenance(returned.database);
            PopReverter.revert(execution, returned.elements);
            machine.commit(execution);
            events.addAll(execution.events());
        }
        serve(events);
    }

    private static DatabaseId databaseOf(PopTicket ticket) {
        return new DatabaseId(ticket.request().namespace(), ticket.request().database());
    }

    /// Gives a ticket its elements. Returns false if they are stream entries for which there is no room:
    /// unlike popped elements, those free no memory.
    boolean tryHold(
            PopTicket.Id id,
            PopTicket.Request request,
            List<PoppedElements> popped,
            boolean isClaimed) {
        PopTicketIndex tickets =
                clients.tickets().with(new PopTicket(id, request, popped, "", isClaimed));
        if (popped.getFirst().elements() instanceof StreamValue
                && tickets.servedBytes() > machine.memory().maxClientBytes()) {
            return false;
        }
        clients = clients.with(tickets);
        for (PoppedElements each : Objects.requireNonNull(tickets.find(id)).popped()) {
            clients = clients.with(clients.returnable().with(request, each, machine.nowMs()));
        }
        return true;
    }

    void put(PopTicket ticket) {
        clients = clients.with(clients.tickets().with(ticket));
    }

    void remove(PopTicket.Id id) {
        if (clients.tickets().find(id) instanceof PopTicket ticket) {
            clients = clients.with(clients.tickets().without(id));
            for (PoppedElements popped : ticket.popped()) {
                clients = clients.with(clients.returnable().without(ticket.request(), popped));
            }
        }
    }
}
