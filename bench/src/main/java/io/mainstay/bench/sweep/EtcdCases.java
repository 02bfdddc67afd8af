package io.mainstay.bench.sweep;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.DeleteOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;

import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;

/// etcd through jetcd. The reads come first, while the history still has their revisions.
final class EtcdCases {

    private static final ByteSequence SMALL = ByteSequence.from(SweepCases.payload(200));
    private static final ByteSequence LARGE = ByteSequence.from(SweepCases.payload(500_000));

    private final SweepCases cases;
    private final Client client;
    private final KV kv;

    private EtcdCases(SweepCases cases) {
        this.cases = cases;
        client =
                cases.own(
                        Client.builder()
                                .endpoints("http://127.0.0.1:" + cases.port)
                                .maxInboundMessageSize(64 << 20)
                                .build());
        kv = client.getKVClient();
    }

    static void addTo(SweepCases cases) throws ExecutionException, InterruptedException {
        EtcdCases etcd = new EtcdCases(cases);
        etcd.addReads();
        etcd.addWrites();
    }

    private void addReads() throws ExecutionException, InterruptedException {
        kv.put(key("large"), LARGE).get();
        long revision = putAll("pods/", 10_000);
        putAll("other/", 20_000);
        addRange("get", "pods/7", GetOption.builder());
        addRange("get 500 KB", "large", GetOption.builder());
        addRange("a page of 500", "pods/", prefix().withLimit(500));
        addRange(
                "a page of 500 at an old revision",
                "pods/",
                prefix().withLimit(500).withRevision(revision));
        addRange("get at an old revision", "pods/7", GetOption.builder().withRevision(revision));
        addRange("a range of 10,000", "pods/", prefix());
        addRange("the keys of 10,000", "pods/", prefix().withKeysOnly(true));
        addRange("count 10,000", "pods/", prefix().withCountOnly(true));
        addRange(
                "the newest of 10,000",
                "pods/",
                prefix().withSortField(GetOption.SortTarget.MOD)
                        .withSortOrder(GetOption.SortOrder.DESCEND)
                        .withLimit(1));
        cases.addAction(
                "watch 1,000 past events",
                () -> {
                    Semaphore events = new Semaphore(0);
                    WatchOption past =
                            WatchOption.builder().isPrefix(true).withRevision(revision - 9).build();
                    try (Watch.Watcher _ =
                            client.getWatchClient()
                                    .watch(
                                            key("pods/"),
                                            past,
                                            response ->
                                                    events.release(response.getEvents().size()))) {
                        if (!events.tryAcquire(1_000, 1, TimeUnit.MINUTES)) {
                            throw new TimeoutException("Events are missing");
                        }
                    }
                });
    }

    /// The values are small, so that the history keeps the revisions of the reads.
    private void addWrites() {
        cases.addAction("put", () -> kv.put(key("one"), SMALL).get());
        cases.addAction(
                "compare and swap",
                () ->
                        kv.txn()
                                .If(new Cmp(key("pods/7"), Cmp.Op.GREATER, CmpTarget.version(0)))
                                .Then(Op.put(key("one"), SMALL, PutOption.DEFAULT))
                                .commit()
                                .get());
        cases.add(
                "put and delete 100 keys",
                () -> {
                    putAll("brief/", 100);
                    return kv.delete(key("brief/"), DeleteOption.builder().isPrefix(true).build())
                            .get()
                            .getDeleted();
                });
        cases.addAction(
                "a lease with a lock",
                () -> {
                    long lease = client.getLeaseClient().grant(60).get().getID();
                    client.getLockClient().lock(key("lock"), lease).get();
                    client.getLeaseClient().revoke(lease).get();
                });
    }

    private void addRange(String name, String key, GetOption.Builder builder) {
        GetOption option = builder.build();
        cases.add(name, () -> kv.get(key(key), option).get().getKvs().size());
    }

    /// Returns the last revision.
    private long putAll(String prefix, int count) throws ExecutionException, InterruptedException {
        long revision = 0;
        for (int from = 0; from < count; from += 100) {
            Op[] puts =
                    IntStream.range(from, from + 100)
                            .mapToObj(i -> Op.put(key(prefix + i), SMALL, PutOption.DEFAULT))
                            .toArray(Op[]::new);
            revision = kv.txn().Then(puts).commit().get().getHeader().getRevision();
        }
        return revision;
    }

    private static GetOption.Builder prefix() {
        return GetOption.builder().isPrefix(true);
    }

    private static ByteSequence key(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
