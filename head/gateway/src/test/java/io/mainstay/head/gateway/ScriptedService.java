package io.mainstay.head.gateway;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/// A service on loopback that responds with bytes scripted by the test.
final class ScriptedService implements AutoCloseable {

    /// Handles one request.
    interface Script {

        /// @param number the request's number on its connection, starting at 1
        /// @param out flushed afterwards
        /// @return whether the connection stays open
        boolean respond(String head, int number, InputStream in, OutputStream out) throws Exception;
    }

    private static final int MAX_HEADS = 1_000;

    private final ServerSocket server;
    private final Script script;
    private final List<String> heads = Collections.synchronizedList(new ArrayList<>());
    private final List<Socket> sockets = Collections.synchronizedList(new ArrayList<>());
    final AtomicInteger connections = new AtomicInteger();

    ScriptedService(Script script) throws IOException {
        this.script = script;
        this.server = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::accept);
    }

    /// Returns a service that echoes each request's first line and body.
    static ScriptedService echo() throws IOException {
        return new ScriptedService(
                (head, _, in, out) -> {
                    byte[] body = in.readNBytes(length(head));
                    byte[] line =
                            (head.lines().findFirst().orElse("") + "\n")
                                    .getBytes(StandardCharsets.ISO_8859_1);
                    write(
                            out,
                            "HTTP/1.1 200 OK\r\nContent-Length: "
                                    + (line.length + body.length)
                                    + "\r\n\r\n");
                    if (!head.startsWith("HEAD")) {
                        out.write(line);
                        out.write(body);
                    }
                    return true;
                });
    }

    static int length(String head) {
        return head.lines()
                .filter(
                        line ->
                                line.toLowerCase(java.util.Locale.ROOT)
                                        .startsWith("content-length:"))
                .map(line -> Integer.parseInt(line.substring(15).strip()))
                .findFirst()
                .orElse(0);
    }

    static void write(OutputStream out, String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.ISO_8859_1));
    }

    int port() {
        return server.getLocalPort();
    }

    String url() {
        return "http://127.0.0.1:" + port();
    }

    /// Returns the heads of the received requests, up to [#MAX_HEADS].
    List<String> heads() {
        return List.copyOf(heads);
    }

    private void accept() {
        while (!server.isClosed()) {
            try {
                Socket socket = server.accept();
                socket.setTcpNoDelay(true);
                sockets.add(socket);
                connections.incrementAndGet();
                Thread.ofVirtual().start(() -> serve(socket));
            } catch (IOException closed) {
                return;
            }
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            InputStream in = new java.io.BufferedInputStream(socket.getInputStream());
            OutputStream out = new java.io.BufferedOutputStream(socket.getOutputStream());
            int number = 0;
            while (true) {
                String head = head(in);
                if (head.isEmpty()) {
                    return;
                }
                if (heads.size() < MAX_HEADS) {
                    heads.add(head);
                }
                boolean goesOn = script.respond(head, ++number, in, out);
                out.flush();
                if (!goesOn) {
                    return;
                }
            }
        } catch (Exception ended) {
            // The test asserts on the client side.
        } finally {
            sockets.remove(socket);
        }
    }

    private static String head(InputStream in) throws IOException {
        StringBuilder head = new StringBuilder();
        while (head.length() < 4 || !head.substring(head.length() - 4).equals("\r\n\r\n")) {
            int next = in.read();
            if (next < 0) {
                return "";
            }
            head.append((char) next);
        }
        return head.toString();
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Socket socket : List.copyOf(sockets)) {
            socket.close();
        }
    }
}
