package io.mainstay.it.system.load;

import io.mainstay.it.cluster.CheckedLoad;
import io.mainstay.it.system.check.DeliveryHistory;
import io.mainstay.testkit.NodeProcess;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// A load that consists of [ClientLoop]s, each of which must make progress.
abstract class LoopingLoad implements CheckedLoad {

    private record Unconnected(NodeProcess node) implements AutoCloseable {
        @Override
        public void close() {}
    }

    final LoadContext context;
    private final List<ClientLoop<?>> loops = new ArrayList<>();
    private final List<ClientLoop<?>> paced = new ArrayList<>();
    private final List<AutoCloseable> resources = new ArrayList<>();

    private final List<Supplier<Runnable>> marks = new ArrayList<>();

    LoopingLoad(LoadContext context) {
        this.context = context;
    }

    /// Adds an operation that runs at the load's interval until [#stop].
    final <C extends AutoCloseable> void repeat(
            String name, ClientLoop.Connector<C> connector, ClientLoop.Operation<C> operation) {
        loops.add(new ClientLoop<>(name, connector, operation));
        paced.add(loops.getLast());
    }

    /// Adds such an operation for a client that manages its own connections.
    final void repeat(String name, ClientLoop.Operation<NodeProcess> operation) {
        repeat(name, Unconnected::new, target -> operation.run(target.node));
    }

    /// Adds an operation that blocks until it has received something. It runs until [#close].
    final <C extends AutoCloseable> void consume(
            String name, ClientLoop.Connector<C> connector, ClientLoop.Operation<C> operation) {
        loops.add(new ClientLoop<>(name, connector, operation));
    }

    final void consume(String name, ClientLoop.Operation<NodeProcess> operation) {
        consume(name, Unconnected::new, target -> operation.run(target.node));
    }

    /// Closes the resource together with this load.
    final <R extends AutoCloseable> R own(R resource) {
        resources.add(resource);
        return resource;
    }

    /// Adds a part of [#mark].
    final void onMark(Supplier<Runnable> mark) {
        marks.add(mark);
    }

    /// Returns a new history that reports to the context.
    final DeliveryHistory deliveries(String subject, List<String> destinations) {
        DeliveryHistory history = new DeliveryHistory(subject, destinations, context::report);
        onMark(history::mark);
        return history;
    }

    @Override
    public final Optional<Runnable> mark() {
        List<Runnable> rewinds = marks.stream().map(Supplier::get).toList();
        return rewinds.isEmpty()
                ? Optional.empty()
                : Optional.of(() -> rewinds.forEach(Runnable::run));
    }

    @Override
    public final void start(Duration interval) {
        for (int i = 0; i < loops.size(); i++) {
            ClientLoop<?> loop = loops.get(i);
            loop.start(context.nodes(), i, paced.contains(loop) ? interval : Duration.ZERO);
        }
    }

    @Override
    public final Map<String, Long> progress() {
        return loops.stream().collect(Collectors.toMap(ClientLoop::name, ClientLoop::successes));
    }

    @Override
    public final String lastFailures() {
        return loops.toString();
    }

    @Override
    public final void stop() throws InterruptedException {
        paced.forEach(ClientLoop::requestStop);
        for (ClientLoop<?> loop : paced) {
            loop.awaitStop();
        }
    }

    @Override
    public final void close() throws Exception {
        loops.forEach(ClientLoop::requestStop);
        for (AutoCloseable resource : resources.reversed()) {
            resource.close();
        }
    }
}
