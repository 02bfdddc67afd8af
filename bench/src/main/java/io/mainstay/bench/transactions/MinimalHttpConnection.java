package io.mainstay.bench.transactions;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/// The client or server end of an HTTP/1.1 connection whose messages have a `Content-Length`. It is
/// lightweight, which leaves the CPU to the node.
public final class MinimalHttpConnection implements AutoCloseable {

    private static final String CONTENT_LENGTH = "content-length:";

    private final Socket socket;
    private final InputStream in;

    /// @param startLine the request or status line; empty if the connection was closed
    public record Message(String startLine, String body) {}

    public MinimalHttpConnection(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new BufferedInputStream(socket.getInputStream());
        socket.setTcpNoDelay(true);
    }

    /// @param head the start line and any headers, without the final line break
    /// @param json the body, in ASCII
    public void send(String head, String json) throws IOException {
        String message =
                head
                        + "\r\nContent-Type: application/json\r\nContent-Length: "
                        + json.length()
                        + "\r\n\r\n"
                        + json;
        socket.getOutputStream().write(message.getBytes(StandardCharsets.US_ASCII));
    }

    public Message receive() throws IOException {
        String startLine = readLine();
        int length = 0;
        for (String header = readLine(); !header.isEmpty(); header = readLine()) {
            if (header.regionMatches(true, 0, CONTENT_LENGTH, 0, CONTENT_LENGTH.length())) {
                length = Integer.parseInt(header.substring(CONTENT_LENGTH.length()).strip());
            }
        }
        return new Message(startLine, new String(in.readNBytes(length), StandardCharsets.UTF_8));
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next >= 0 && next != '\n'; next = in.read()) {
            line.append((char) next);
        }
        return line.toString().strip();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
