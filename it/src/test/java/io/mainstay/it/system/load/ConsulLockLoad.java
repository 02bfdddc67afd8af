package io.mainstay.it.system.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.cluster.Marks;
import io.mainstay.it.consul.ConsulClient;
import io.mainstay.it.system.check.Anomaly;
import io.mainstay.it.system.check.Violation;
import io.mainstay.testkit.NodeProcess;

import java.io.IOException;
import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Increments a counter under a Consul lock. The write is fenced by the session
/// but not by the counter's index, so two holders would both replace the same value.
final class ConsulLockLoad extends LoopingLoad {
    private static final String INCREMENT =
            "[{'KV':{'Verb':'check-session','Key':'lock','Session':'%s'}},{'KV':{'Verb':'set','Key':'counter','Flags':%d}}]";

    private final Set<Long> replaced = ConcurrentHashMap.newKeySet();

    /// The sessions of failed attempts, which may hold the lock.
    private final Set<String> abandoned = ConcurrentHashMap.newKeySet();

    ConsulLockLoad(LoadContext context) {
        super(context);
        onMark(() -> Marks.of(replaced));
        repeat("first holder", this::increment);
        repeat("second holder", this::increment);
    }

    private static long counter(ConsulClient client) {
        return client.get("kv/counter").json().at("/0/Flags").asLong(0);
    }

    private void increment(NodeProcess node) throws IOException {
        ConsulClient client = ConsulLoads.client(node);
        destroyAbandoned(client);
        String session = client.session("{'TTL':'10s','LockDelay':'0s'}");
        try {
            if (!client.acquire("lock", session)) {
                throw new IOException("The lock is held");
            }
            long value = counter(client);
            client.put("txn", INCREMENT.formatted(session, value + 1));
            if (!replaced.add(value)) {
                context.report(
                        new Violation(
                                "consul-lock",
                                Anomaly.DUPLICATE,
                                "acknowledged",
                                "Two holders replaced " + value));
            }
        } finally {
            abandoned.add(session);
        }
        destroyAbandoned(client);
    }

    private void destroyAbandoned(ConsulClient client) {
        abandoned.removeIf(
                session -> client.put("session/destroy/" + session, "").json().asBoolean());
    }

    @Override
    public void verify() {
        for (NodeProcess node : context.nodes()) {
            assertThat(counter(new ConsulClient(node))).isGreaterThan(Collections.max(replaced));
        }
    }
}
