package io.mainstay.configuration.service;

import static io.mainstay.kernel.group.SimHost.require;

import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentClient;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentListener;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.configuration.api.DocumentPermissions;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.Precondition;
import io.mainstay.configuration.command.DocumentCommand;
import io.mainstay.configuration.command.StorageBounds;
import io.mainstay.configuration.state.DocumentMachine;
import io.mainstay.configuration.state.RandomDocumentCommands;
import io.mainstay.configuration.view.DocumentView;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.SimulatedRpcNetwork;

import java.lang.reflect.Proxy;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/// Runs the production service on each node, with random commands, listeners, and clients that increment a
/// counter document by compare-and-set. Checks these invariants:
/// - A current read sees every increment that any client has seen.
/// - Any other read sees those from before the node started.
/// - No two increments are acknowledged with the same value.
/// - After the faults, every read has completed and every listener has the latest version.
final class DocumentWorkload implements SimWorkload {
    private static final long MS = 1_000_000;
    private static final DocumentKey COUNTER = new DocumentKey("default", "g", "counter");

    enum Bug {
        NONE,
        NO_READ_BARRIER,
        NO_COMPARE_AND_SET,
        NO_NOTIFICATIONS
    }

    private final Bug bug;
    private final SimulatedRpcNetwork network = new SimulatedRpcNetwork();
    private final Map<Integer, DocumentMachine> machines = new TreeMap<>();
    private final Map<Integer, Node> nodes = new TreeMap<>();
    private final Set<Long> acknowledged = new HashSet<>();
    private long highestSeen;

    /// Set when the faults end, so that some increments follow them.
    private long target = Long.MAX_VALUE;

    DocumentWorkload(Bug bug) {
        this.bug = bug;
    }

    @Override
    public List<StateMachine<?, ?>> machines(SimHost host, int group) {
        DocumentMachine machine = new DocumentMachine();
        if (group == 0) {
            machines.put(host.node(), machine);
        }
        return List.of(machine);
    }

    @Override
    public void onNodeStarted(SimHost host) {
        nodes.put(host.node(), new Node(host, machines.get(host.node())));
    }

    @Override
    public Command command(int group, long number, RandomGenerator random) {
        DocumentCommand command =
                RandomDocumentCommands.next(random, machines.get(1).view().revision());
        return new Command(
                MachineId.DOCUMENTS, DocumentCommand.LEVEL, DocumentCommand.CODEC.encode(command));
    }

    @Override
    public boolean repeatsCommands() {
        return true;
    }

    @Override
    public void onHealed() {
        target = highestSeen + 3;
    }

    @Override
    public boolean isSettled() {
        return describePendingWork().isEmpty();
    }

    @Override
    public String describePendingWork() {
        if (highestSeen < target
                || nodes.values().stream().anyMatch(node -> node.pendingReads > 0)) {
            return "pending requests";
        }
        return nodes.values().stream().allMatch(Node::hasLatestVersions)
                ? ""
                : "outdated listeners";
    }

    private static String md5Of(Document version) {
        return version == null ? "" : version.md5();
    }

    private static long counterIn(DocumentReader reader) {
        Document counter = reader.find(COUNTER);
        return counter == null ? 0 : Long.parseLong(counter.content().text());
    }

    private static RaftGroup withoutBarrier(RaftGroup group) {
        return (RaftGroup)
                Proxy.newProxyInstance(
                        RaftGroup.class.getClassLoader(),
                        new Class<?>[] {RaftGroup.class},
                        (_, method, arguments) -> {
                            if (method.getName().equals("awaitReadable")) {
                                ((Runnable) arguments[0]).run();
                                return null;
                            }
                            return method.invoke(group, arguments);
                        });
    }

    /// One run of a node, with its client.
    private final class Node {
        final long seenAtStart = highestSeen;
        final Map<DocumentKey, String> loaded = new TreeMap<>();
        final SimHost host;
        final DocumentMachine machine;
        final DocumentService service;
        final DocumentClient client;
        final DocumentListener listener;
        final Executor loop;
        int pendingReads;

        Node(SimHost host, DocumentMachine machine) {
            this.host = host;
            this.machine = machine;
            loop = host.eventLoop(2_000_000);
            service =
                    new DocumentService(
                            bug == Bug.NO_READ_BARRIER
                                    ? withoutBarrier(host.group(0))
                                    : host.group(0),
                            machine,
                            host.platform().clock(),
                            new DocumentService.Cluster(
                                    new PeerRpc(network.link(host)), Integer::toString),
                            new DocumentService.Policy(
                                    () -> new StorageBounds(1 << 20, 8_000, 3, Map.of()),
                                    MemoryPool.withLimit(1 << 20),
                                    NamespaceQuota.Lookup.NONE.of(""),
                                    new DocumentPermissions(List.of())));
            if (bug == Bug.NO_NOTIFICATIONS) {
                machine.observe((_, _) -> {});
            }
            client =
                    new DocumentClient(
                            "test",
                            "10.0.0." + host.node(),
                            "",
                            Map.of("tag", host.node() == 1 ? "red" : "blue"));
            listener =
                    service.openListener(
                            client, key -> loop.execute(() -> listen(key, loaded.get(key))));
            listen(COUNTER, "");
            IntStream.range(0, 6).forEach(i -> listen(RandomDocumentCommands.key(i), ""));
            host.every(100 * MS, service::tick);
            host.every(
                    (37 + host.node()) * MS,
                    () -> {
                        if (highestSeen < target) {
                            read(this::increment, () -> {});
                        }
                    });
        }

        /// Behaves like a Nacos client, which compares again after a notification and after a reload,
        /// also a failed one.
        void listen(DocumentKey key, String md5) {
            loaded.put(key, md5);
            if (listener.listen(key, md5) == DocumentListener.Status.CHANGED) {
                read(
                        reader -> listen(key, md5Of(reader.resolve(key, client))),
                        () -> loop.execute(() -> listen(key, loaded.get(key))));
            }
        }

        void read(Consumer<DocumentReader> then, Runnable failed) {
            long seenBefore = highestSeen;
            pendingReads++;
            service.read(
                    loop,
                    reader -> {
                        pendingReads--;
                        long value = counterIn(reader);
                        long min = reader.isCurrent() ? seenBefore : seenAtStart;
                        check(
                                value >= min || bug == Bug.NO_COMPARE_AND_SET,
                                "stale read: " + value + " after " + min);
                        highestSeen = Math.max(highestSeen, value);
                        then.accept(reader);
                    },
                    _ -> {
                        pendingReads--;
                        failed.run();
                    });
        }

        void increment(DocumentReader reader) {
            long next = counterIn(reader) + 1;
            DocumentDraft draft =
                    DocumentDraft.of(
                                    COUNTER,
                                    DocumentContent.of(Long.toString(next)),
                                    DocumentMetadata.NONE)
                            .withPrecondition(
                                    bug == Bug.NO_COMPARE_AND_SET
                                            ? Precondition.NONE
                                            : new Precondition.Revision(
                                                    reader.lastChange(COUNTER)));
            service.publish(
                    draft,
                    RandomDocumentCommands.AUTHOR,
                    outcome -> {
                        if (outcome.isApplied()) {
                            check(acknowledged.add(next), "lost update: " + next);
                            highestSeen = Math.max(highestSeen, next);
                        }
                    });
        }

        /// Fails outside the callback, whose exceptions the kernel would only log.
        void check(boolean holds, String message) {
            if (!holds) {
                host.scheduleExternal(0, () -> require(false, "%s", message));
            }
        }

        boolean hasLatestVersions() {
            DocumentView view = machine.view();
            return counterIn(view) >= highestSeen
                    && loaded.entrySet().stream()
                            .allMatch(
                                    one ->
                                            one.getValue()
                                                    .equals(
                                                            md5Of(
                                                                    view.resolve(
                                                                            one.getKey(),
                                                                            client))));
        }
    }
}
