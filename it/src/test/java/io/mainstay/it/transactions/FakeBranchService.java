package io.mainstay.it.transactions;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;

/// A service whose answers a test chooses, and that remembers who called. Each path is a branch: `/take`.
public final class FakeBranchService implements AutoCloseable {

    /// @param query as it was sent
    public record Call(String method, String path, String query, String header, String body) {}

    private final List<Call> calls = new CopyOnWriteArrayList<>();
    private final Map<String, Integer> statuses = new ConcurrentHashMap<>();
    private final Map<String, String> bodies = new ConcurrentHashMap<>();
    private final HttpServer server;

    public FakeBranchService() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::respond);
        server.setExecutor(Executors.newFixedThreadPool(4));
        server.start();
    }

    private void respond(HttpExchange exchange) throws IOException {
        String path = exchange.getRequestURI().getPath();
        calls.add(
                new Call(
                        exchange.getRequestMethod(),
                        path,
                        exchange.getRequestURI().getQuery(),
                        String.valueOf(exchange.getRequestHeaders().getFirst("X-Shop")),
                        new String(
                                exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8)));
        int status = statuses.getOrDefault(path, 200);
        byte[] body = bodies.getOrDefault(path, "said " + status).getBytes(StandardCharsets.UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
        exchange.close();
    }

    /// Answers calls of `path` with that status from now on; 200 is usual.
    public void respond(String path, int status) {
        statuses.put(path, status);
    }

    /// Answers calls of `path` with that body from now on.
    public void respond(String path, String body) {
        bodies.put(path, body);
    }

    public int port() {
        return server.getAddress().getPort();
    }

    public String url(String path) {
        return "http://127.0.0.1:" + port() + path;
    }

    /// Those of one path, in their order.
    public List<Call> calls(String path) {
        return calls.stream().filter(call -> call.path().equals(path)).toList();
    }

    /// Those of one transaction, in their order.
    public List<Call> callsOf(String gid) {
        return calls.stream().filter(call -> call.query().contains("gid=" + gid + "&")).toList();
    }

    /// Paths that were called for a transaction, in their order.
    public List<String> paths(String gid) {
        return callsOf(gid).stream().map(Call::path).toList();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
