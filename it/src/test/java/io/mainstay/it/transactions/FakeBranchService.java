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

/// An HTTP service that records its calls and returns the responses that a test sets. Each path,
/// such as `/take`, is a branch.
public final class FakeBranchService implements AutoCloseable {

    /// @param query the raw query string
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

    /// Sets the status for later calls of `path`. The default is 200.
    public void respond(String path, int status) {
        statuses.put(path, status);
    }

    /// Sets the body for later calls of `path`.
    public void respond(String path, String body) {
        bodies.put(path, body);
    }

    public int port() {
        return server.getAddress().getPort();
    }

    public String url(String path) {
        return "http://127.0.0.1:" + port() + path;
    }

    /// Returns the calls of one path, in order.
    public List<Call> calls(String path) {
        return calls.stream().filter(call -> call.path().equals(path)).toList();
    }

    /// Returns the calls of one transaction, in order.
    public List<Call> callsOf(String gid) {
        return calls.stream().filter(call -> call.query().contains("gid=" + gid + "&")).toList();
    }

    /// Returns the paths called for a transaction, in order.
    public List<String> paths(String gid) {
        return callsOf(gid).stream().map(Call::path).toList();
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
