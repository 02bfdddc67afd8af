package io.mainstay.it.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.util.StringJoiner;

/// Sends inline commands, and returns replies as they are on the wire, with a space for each CRLF and
/// without the lengths of strings.
public final class RawRedisSocket implements AutoCloseable {
    /// The reply after the node has closed the connection.
    public static final String CLOSED = "closed";

    private final Socket socket;
    private final InputStream in;

    public RawRedisSocket(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    public RawRedisSocket(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new BufferedInputStream(socket.getInputStream());
        socket.setSoTimeout(60_000);
    }

    public void send(String... lines) throws IOException {
        socket.getOutputStream().write((String.join("\r\n", lines) + "\r\n").getBytes(ISO_8859_1));
    }

    /// Sends the commands as one pipeline, and returns their replies with ` | ` between them.
    public String call(String... commands) throws IOException {
        send(commands);
        return read(commands.length, " | ");
    }

    public String read() throws IOException {
        StringBuilder header = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                return CLOSED;
            }
            header.append((char) next);
        }
        String line = header.toString().strip();
        char type = line.charAt(0);
        int count = "$=*~>%".indexOf(type) < 0 ? -1 : Integer.parseInt(line.substring(1));
        if (count < 0) {
            return line;
        }
        return type == '$' || type == '='
                ? new String(in.readNBytes(count + 2), 0, count, ISO_8859_1)
                : (line + " " + read(type == '%' ? 2 * count : count, " ")).strip();
    }

    /// Reads a reply with its structure and wire types.
    RespValue readValue() throws IOException {
        return RespValue.read(in);
    }

    private String read(int count, String separator) throws IOException {
        StringJoiner replies = new StringJoiner(separator);
        for (int i = 0; i < count; i++) {
            replies.add(read());
        }
        return replies.toString();
    }

    void shutdownOutput() throws IOException {
        socket.shutdownOutput();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
