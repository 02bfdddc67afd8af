package io.mainstay.cli.redis;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/// A RESP2 client for the source of an import. I/O errors are `UncheckedIOException`s.
final class RedisSourceConnection {

    private static final int TIMEOUT_MS = 30_000;
    private static final int MAX_LINE_BYTES = 64 << 10;
    private static final int MAX_DEPTH = 8;

    private final InputStream in;
    private final OutputStream out;

    /// Connects a socket, which the caller closes.
    RedisSourceConnection(Socket socket, String host, int port, @Nullable SSLSocketFactory tls)
            throws IOException {
        socket.connect(new InetSocketAddress(host, port), TIMEOUT_MS);
        socket.setSoTimeout(TIMEOUT_MS);
        socket.setTcpNoDelay(true);
        Socket transport = tls == null ? socket : tls.createSocket(socket, host, port, true);
        if (transport instanceof SSLSocket secure) {
            SSLParameters parameters = secure.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            secure.setSSLParameters(parameters);
        }
        in = new BufferedInputStream(transport.getInputStream());
        out = new BufferedOutputStream(transport.getOutputStream());
    }

    RedisSourceReply call(Object... command) {
        return pipeline(List.of(List.of(command))).getFirst();
    }

    List<RedisSourceReply> pipeline(List<List<?>> commands) {
        try {
            for (List<?> command : commands) {
                writeLine("*" + command.size());
                for (Object argument : command) {
                    writeLine("$" + argument.toString().length());
                    writeLine(argument.toString());
                }
            }
            out.flush();
            List<RedisSourceReply> replies = new ArrayList<>();
            while (replies.size() < commands.size()) {
                replies.add(read(0));
            }
            return replies;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Returns the fields of INFO.
    Map<String, String> info() {
        Map<String, String> fields = new LinkedHashMap<>();
        call("INFO")
                .text()
                .lines()
                .map(line -> line.split(":", 2))
                .filter(parts -> parts.length == 2)
                .forEach(parts -> fields.put(parts[0], parts[1]));
        return fields;
    }

    private void writeLine(String line) throws IOException {
        out.write((line + "\r\n").getBytes(StandardCharsets.ISO_8859_1));
    }

    private RedisSourceReply read(int depth) throws IOException {
        int type = in.read();
        String line = readLine();
        if (type == '+' || type == ':' || type == '-') {
            return new RedisSourceReply(line, List.of(), type == '-');
        }
        if ((type != '$' && type != '*') || depth > MAX_DEPTH) {
            throw new IOException("not a Redis reply");
        }
        int length = Integer.parseInt(line);
        if (length < 0) {
            return RedisSourceReply.NIL;
        }
        if (type == '$') {
            String text = new String(in.readNBytes(length), StandardCharsets.ISO_8859_1);
            readLine();
            return new RedisSourceReply(text, List.of(), false);
        }
        List<RedisSourceReply> items = new ArrayList<>();
        while (items.size() < length) {
            items.add(read(depth + 1));
        }
        return new RedisSourceReply("", items, false);
    }

    private String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0 || line.length() > MAX_LINE_BYTES) {
                throw new IOException(c < 0 ? "the connection was closed" : "not a Redis reply");
            }
            line.append((char) c);
        }
        return line.toString().stripTrailing();
    }
}
