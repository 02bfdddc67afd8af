package io.mainstay.it.system.load;

import io.mainstay.it.cluster.CheckedLoad;
import io.mainstay.it.cluster.RecoveringApplication;
import io.mainstay.testkit.Conditions;

import java.time.Duration;
import java.util.Map;

/// Runs a [RecoveringApplication], which pipelines its publishes and relies on the automatic
/// recovery of RabbitMQ's client.
final class RecoveringAmqpLoad implements CheckedLoad {

    private final LoadContext context;
    private RecoveringApplication application;

    RecoveringAmqpLoad(LoadContext context) {
        this.context = context;
    }

    @Override
    public void start(Duration interval) throws Exception {
        application =
                Conditions.awaitValue(
                        "the application",
                        Duration.ofMinutes(1),
                        () -> new RecoveringApplication(context.nodes(), "orders", interval));
    }

    @Override
    public Map<String, Long> progress() {
        return Map.of("confirms", application.confirms(), "deliveries", application.arrivals());
    }

    @Override
    public void stop() throws InterruptedException {
        application.stop();
    }

    @Override
    public void verify() throws InterruptedException {
        application.stopAndVerify();
    }

    @Override
    public void close() {
        if (application != null) {
            application.close();
        }
    }
}
