package io.mainstay.it.cluster;

import io.mainstay.client.Credentials;
import io.mainstay.client.lock.HeldLock;
import io.mainstay.client.lock.LockClient;
import io.mainstay.client.lock.LockException;

import java.net.URI;
import java.time.Duration;
import java.util.List;

/// Repeatedly acquires one lock through the Java library and writes to the store that it guards.
final class LockingClient implements AutoCloseable {

    private static final Duration SESSION = Duration.ofSeconds(30);
    private static final long PAUSE_MS = 100;

    private final LockClient locks;
    private final FencedStore store;
    private final Thread thread;
    private volatile boolean closed;

    LockingClient(List<URI> nodes, FencedStore store) {
        this.locks = LockClient.of(nodes, Credentials.NONE, SESSION);
        this.store = store;
        this.thread = Thread.ofPlatform().name("locking").start(this::run);
    }

    private void run() {
        while (!closed) {
            long before = store.newest();
            try (HeldLock lock = locks.lock("store")) {
                store.write(lock, before);
            } catch (LockException away) {
                pause();
            } catch (InterruptedException stopped) {
                return;
            }
        }
    }

    private void pause() {
        try {
            Thread.sleep(PAUSE_MS);
        } catch (InterruptedException stopped) {
            closed = true;
        }
    }

    @Override
    public void close() throws InterruptedException {
        closed = true;
        thread.interrupt();
        thread.join();
        locks.close();
    }
}
