package io.mainstay.it.cluster;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// Clients of a gateway with several addresses. Like browsers and load balancers, they send one
/// request at a time and try the next address if a connection fails.
final class GatewayLoad implements AutoCloseable {

    private static final int COUNT = 4;

    private final List<URI> addresses;
    private final HttpClient client = HttpClient.newHttpClient();
    private final List<Thread> threads = new ArrayList<>();
    private final List<String> lost = Collections.synchronizedList(new ArrayList<>());
    private final AtomicInteger successes = new AtomicInteger();
    private final AtomicInteger failovers = new AtomicInteger();
    private volatile boolean stopped;

    GatewayLoad(List<URI> addresses) {
        this.addresses = addresses;
        for (int i = 0; i < COUNT; i++) {
            int from = i;
            threads.add(Thread.ofVirtual().start(() -> run(from)));
        }
    }

    private void run(int from) {
        for (int next = from; !stopped; next++) {
            try {
                sendRequest(next);
            } catch (IOException everywhere) {
                lost.add(everywhere.toString());
            } catch (InterruptedException ends) {
                return;
            }
        }
    }

    private void sendRequest(int first) throws IOException, InterruptedException {
        for (int i = 0; ; i++) {
            URI address = addresses.get((first + i) % addresses.size());
            try {
                HttpResponse<String> response =
                        client.send(
                                HttpRequest.newBuilder(address)
                                        .timeout(Duration.ofSeconds(60))
                                        .build(),
                                HttpResponse.BodyHandlers.ofString());
                if (response.statusCode() == 200) {
                    successes.incrementAndGet();
                } else {
                    lost.add(response.statusCode() + " " + response.body());
                }
                return;
            } catch (IOException gone) {
                failovers.incrementAndGet();
                if (i + 1 == addresses.size()) {
                    throw gone;
                }
            }
        }
    }

    int successCount() {
        return successes.get();
    }

    /// Returns the number of failed connections whose request another node then served.
    int failoverCount() {
        return failovers.get();
    }

    /// Returns the requests that no node served successfully.
    List<String> lost() {
        return List.copyOf(lost);
    }

    @Override
    public void close() throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            thread.join();
        }
        client.close();
    }
}
