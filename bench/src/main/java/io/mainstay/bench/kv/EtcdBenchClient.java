package io.mainstay.bench.kv;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.options.WatchOption;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/// jetcd on one connection, with a stream for each watch.
final class EtcdBenchClient implements KvBenchClient {

    private final Client client;

    EtcdBenchClient(int port) {
        client = Client.builder().endpoints("http://127.0.0.1:" + port).build();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }

    @Override
    public CompletableFuture<?> put(String key, String value) {
        return client.getKVClient().put(bytes(key), bytes(value));
    }

    @Override
    public CompletableFuture<?> get(String key) {
        return client.getKVClient().get(bytes(key));
    }

    @Override
    public AutoCloseable watch(String key, int watchers, Runnable onChange)
            throws InterruptedException, TimeoutException {
        CountDownLatch created = new CountDownLatch(watchers);
        Watch.Listener listener =
                Watch.listener(
                        response -> {
                            if (response.isCreatedNotify()) {
                                created.countDown();
                            }
                            response.getEvents().forEach(_ -> onChange.run());
                        });
        List<Watch.Watcher> open = new ArrayList<>();
        for (int i = 0; i < watchers; i++) {
            open.add(
                    client.getWatchClient()
                            .watch(
                                    bytes(key),
                                    WatchOption.builder().withCreateNotify(true).build(),
                                    listener));
        }
        if (!created.await(1, TimeUnit.MINUTES)) {
            throw new TimeoutException(created.getCount() + " watches were not created");
        }
        return () -> open.forEach(Watch.Watcher::close);
    }

    @Override
    public void close() {
        client.close();
    }
}
