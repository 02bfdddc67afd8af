package io.mainstay.it.stomp;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.TreeMap;

/// Exchanges STOMP frames without escaping or unescaping. A frame is written as `COMMAND|name:value|name:value`.
public final class RawStompClient implements AutoCloseable {
    public record Frame(String command, Map<String, String> headers, String body) {
        public String header(String name) {
            return headers.get(name);
        }
    }

    private final Socket socket;
    private final InputStream in;
    private final ArrayDeque<Frame> messages = new ArrayDeque<>();
    private int receipts;
    int heartbeats;

    public RawStompClient(int port) throws IOException {
        this(new Socket("127.0.0.1", port));
    }

    public RawStompClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(60_000);
        socket.setTcpNoDelay(true);
        this.in = new BufferedInputStream(socket.getInputStream());
    }

    /// Logs in, by default with version 1.2.
    ///
    /// @param headers each preceded by `|`
    public RawStompClient connect(String headers) throws IOException {
        Frame response = tryConnect(headers);
        assertThat(response.command).as("%s", response).isEqualTo("CONNECTED");
        return this;
    }

    public Frame tryConnect(String headers) throws IOException {
        write("CONNECT" + headers + "|accept-version:1.2", "");
        return read();
    }

    /// Upgrades to WebSocket, sends CONNECT, and returns the command of the response.
    ///
    /// @param httpHeaders each preceded by `|`, like `headers`
    public String tryWebSocketConnect(String httpHeaders, String headers) throws IOException {
        write(
                ("GET /ws HTTP/1.1|Host: localhost:1|Upgrade: websocket|Connection: Upgrade|Sec-WebSocket-Version: 13|Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA=="
                                + httpHeaders
                                + "||")
                        .replace("|", "\r\n")
                        .getBytes(UTF_8));
        String line = readUntil('\n');
        assertThat(line).startsWith("HTTP/1.1 101");
        while (!line.isBlank()) {
            line = readUntil('\n');
        }
        String head = "CONNECT" + headers;
        // The header of a short text frame whose mask is zero.
        write(new byte[] {(byte) 0x81, (byte) (0x80 | (head.length() + 3)), 0, 0, 0, 0});
        write(head, "");
        skip(in.readNBytes(2)[1] == 126 ? 2 : 0);
        return readUntil('\n');
    }

    public void write(String head, String body) throws IOException {
        write((head.replace('|', '\n') + "\n\n" + body + "\0").getBytes(UTF_8));
    }

    void write(byte[] bytes) throws IOException {
        socket.getOutputStream().write(bytes);
    }

    public void call(String head) throws IOException {
        call(head, "");
    }

    /// Sends a frame and waits for its receipt.
    public void call(String head, String body) throws IOException {
        receipts++;
        write(head + "|receipt:" + receipts, body);
        Frame response = response();
        assertThat(response.command + " " + response.header("receipt-id"))
                .as("%s: %s", head, response)
                .isEqualTo("RECEIPT " + receipts);
    }

    /// Sends a frame that must be rejected.
    public Frame fail(String head) throws IOException {
        write(head + "|receipt:failing", "");
        return error();
    }

    public Frame error() throws IOException {
        Frame response = response();
        assertThat(response.command).isEqualTo("ERROR");
        return response;
    }

    Frame response() throws IOException {
        Frame frame = read();
        for (; frame.command.equals("MESSAGE"); frame = read()) {
            messages.add(frame);
        }
        return frame;
    }

    public Frame message() throws IOException {
        Frame frame = messages.isEmpty() ? read() : messages.removeFirst();
        assertThat(frame.command).as("%s", frame).isEqualTo("MESSAGE");
        return frame;
    }

    /// @throws EOFException if the server has closed the connection
    Frame read() throws IOException {
        String command = readUntil('\n');
        for (; command.isEmpty(); command = readUntil('\n')) {
            heartbeats++;
        }
        Map<String, String> headers = new TreeMap<>();
        for (String line = readUntil('\n'); !line.isEmpty(); line = readUntil('\n')) {
            String[] parts = line.split(":", 2);
            headers.putIfAbsent(parts[0], parts[1]);
        }
        byte[] counted =
                in.readNBytes(Integer.parseInt(headers.getOrDefault("content-length", "0")));
        return new Frame(command, headers, new String(counted, UTF_8) + readUntil('\0'));
    }

    void skip(int bytes) throws IOException {
        in.skipNBytes(bytes);
    }

    private String readUntil(char end) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int next = in.read(); next != end; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            bytes.write(next);
        }
        return bytes.toString(UTF_8);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
