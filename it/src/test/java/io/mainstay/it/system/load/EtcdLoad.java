package io.mainstay.it.system.load;

import io.mainstay.it.cluster.Marks;
import io.mainstay.it.etcd.EtcdJsonClient;
import io.mainstay.it.system.check.Anomaly;
import io.mainstay.it.system.check.Violation;
import io.mainstay.testkit.NodeProcess;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;

/// Two clients increment an etcd key by compare-and-set, one watches it, and two contend for a lock.
/// - A read has every version that was seen before it, and one write replaces each version.
/// - The watch, which resumes at any node, reports each version once and in order.
/// - A write that is conditional on its client's lock key finds no older key of that lock, and a
///   lease never ends within the TTL of an acknowledged keep-alive.
final class EtcdLoad extends LoopingLoad {

    private static final Duration TIMEOUT = Duration.ofSeconds(8);
    private static final Duration TTL = Duration.ofSeconds(5);

    private final AtomicLong highestSeen = new AtomicLong();
    private final Set<Long> replaced = ConcurrentHashMap.newKeySet();
    private volatile long watchedVersion;
    private volatile long watchedRevision;

    EtcdLoad(LoadContext context) {
        super(context);
        onMark(() -> Marks.of(replaced));
        onMark(
                () -> {
                    long seen = highestSeen.get();
                    return () -> highestSeen.set(seen);
                });
        for (String client : List.of("first", "second")) {
            repeat(client + " increments", node -> increment(at(node)));
            repeat(client + " locks", node -> lock(at(node)));
        }
        consume(
                "events",
                node ->
                        at(node).stream(
                                "watch",
                                "{'create_request':{'key':<counter>,'start_revision':%d}}",
                                watchedRevision + 1),
                this::receive);
    }

    private static EtcdJsonClient at(NodeProcess node) {
        return EtcdJsonClient.of(node).withTimeout(TIMEOUT);
    }

    private void check(boolean holds, Anomaly anomaly, String operation, Object detail) {
        if (!holds) {
            context.report(new Violation("etcd", anomaly, operation, detail.toString()));
        }
    }

    private long read(EtcdJsonClient client) throws Exception {
        long min = highestSeen.get();
        long version = client.get("counter").path("version").asLong(0);
        check(version >= min, Anomaly.STALENESS, "read", version + " after " + min);
        highestSeen.accumulateAndGet(version, Math::max);
        return version;
    }

    private void increment(EtcdJsonClient client) throws Exception {
        long version = read(client);
        if (client.ok(
                        "kv/txn",
                        "{'compare':[{'key':<counter>,'version':%d}],'success':[{'request_put':{'key':<counter>}}]}",
                        version)
                .has("succeeded")) {
            check(replaced.add(version), Anomaly.LOSS, "increment", version);
        }
        highestSeen.accumulateAndGet(version + 1, Math::max);
    }

    private void receive(EtcdJsonClient.MessageStream watch) throws Exception {
        JsonNode response = watch.next();
        if (response.has("created")) {
            response = watch.next();
        }
        if (response.has("compact_revision")) {
            // A test that fills the store has caused a compaction. The next event may have any
            // version.
            watchedRevision = response.get("compact_revision").asLong() - 1;
            watchedVersion = -1;
            throw new IOException(response.toString());
        }
        for (JsonNode event : response.path("events")) {
            long version = event.at("/kv/version").asLong();
            check(
                    watchedVersion < 0 || version == watchedVersion + 1,
                    Anomaly.ORDER,
                    "watch",
                    version + " after " + watchedVersion);
            watchedVersion = version;
            watchedRevision = event.at("/kv/mod_revision").asLong();
        }
    }

    private void lock(EtcdJsonClient client) throws Exception {
        JsonNode lease = client.ok("lease/grant", "{'TTL':%d}", TTL.toSeconds()).get("ID");
        JsonNode key = client.ok("lock/lock", "{'name':<lock>,'lease':%s}", lease).get("key");
        long sent = System.nanoTime();
        boolean isRenewed =
                client.ok("lease/keepalive", "{'ID':%s}", lease).path("result").has("TTL");
        JsonNode fenced =
                client.ok(
                        "kv/txn",
                        "{'compare':[{'key':%s,'version':1}],'success':[{'request_range':{'key':<lock/>,'range_end':<lock0>,'sort_target':'CREATE'}},{'request_put':{'key':<guarded>}}]}",
                        key);
        if (fenced.has("succeeded")) {
            check(
                    fenced.at("/responses/0/response_range/kvs/0/key").equals(key),
                    Anomaly.DUPLICATE,
                    "lock",
                    fenced);
        } else {
            check(
                    !isRenewed || System.nanoTime() - sent >= TTL.toNanos(),
                    Anomaly.LOSS,
                    "lease",
                    lease);
        }
        client.ok("lease/revoke", "{'ID':%s}", lease);
    }

    @Override
    public void verify() throws Exception {
        for (NodeProcess node : context.nodes()) {
            read(EtcdJsonClient.of(node));
        }
        context.drain(() -> watchedVersion >= highestSeen.get());
        check(
                watchedVersion >= highestSeen.get(),
                Anomaly.LOSS,
                "watch",
                watchedVersion + " of " + highestSeen);
    }
}
