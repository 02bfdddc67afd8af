package io.mainstay.it.system.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.cluster.CheckedLoad;
import io.mainstay.it.cluster.ZnodeRegisterClient;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Checks that the writes and synced reads of several [ZnodeRegisterClient]s are linearizable, and
/// that each has its ephemeral znode at the end.
final class ZnodeRegisterLoad implements CheckedLoad {

    private static final List<String> NAMES = List.of("first", "second");

    private final LoadContext context;
    private final ZnodeRegisterClient.SharedState register = new ZnodeRegisterClient.SharedState();
    private final List<ZnodeRegisterClient> clients = new ArrayList<>();

    ZnodeRegisterLoad(LoadContext context) {
        this.context = context;
    }

    @Override
    public void start(Duration interval) throws Exception {
        for (String name : NAMES) {
            clients.add(
                    new ZnodeRegisterClient(
                            context.addresses("zookeeper"), name, register, interval));
        }
    }

    @Override
    public Map<String, Long> progress() {
        return Map.of("operations", register.operations.longValue());
    }

    @Override
    public Optional<Runnable> mark() {
        return Optional.of(register.mark());
    }

    /// Leaves the clients running, because they check each response when it arrives.
    @Override
    public void stop() {}

    @Override
    public void verify() {
        assertThat(register.violations).isEmpty();
        assertThat(clients.getFirst().rootChildren()).containsAll(NAMES);
    }

    @Override
    public void close() throws InterruptedException {
        for (ZnodeRegisterClient client : clients) {
            client.close();
        }
    }
}
