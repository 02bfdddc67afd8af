package io.mainstay.it;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/// Sends heartbeats for instances as their Eureka clients would: twice per second, and registering
/// again after a 404.
final class EurekaHeartbeatSender implements AutoCloseable {
    private record Instance(String app, int leaseSeconds, EurekaTestClient calls) {}

    private final Map<String, Instance> instances = new ConcurrentHashMap<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    EurekaHeartbeatSender() {
        timer.scheduleWithFixedDelay(this::sendHeartbeats, 0, 500, TimeUnit.MILLISECONDS);
    }

    /// Registers an instance and sends its heartbeats until [#stop(String)].
    void register(EurekaTestClient calls, String app, String id, int leaseSeconds)
            throws Exception {
        if (calls.register(app, id, leaseSeconds) != 204) {
            throw new AssertionError(id + " was not registered");
        }
        instances.put(id, new Instance(app, leaseSeconds, calls));
    }

    void stop(String id) {
        instances.remove(id);
    }

    private void sendHeartbeats() {
        instances.forEach(
                (id, instance) -> {
                    try {
                        if (instance.calls.renew(instance.app, id) == 404
                                && instances.containsKey(id)) {
                            instance.calls.register(instance.app, id, instance.leaseSeconds);
                        }
                    } catch (InterruptedException stopping) {
                        Thread.currentThread().interrupt();
                    } catch (Exception away) {
                        // The server is down. Like a real client, try again with the next
                        // heartbeat.
                    }
                });
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
