package io.mainstay.bench.redis;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.bench.process.ServerProcess;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;

/// Sends inline commands whose replies are one line or one string.
final class InlineRedisClient implements AutoCloseable {
    private final Socket socket;
    private final BufferedReader in;

    InlineRedisClient(ServerProcess server) throws IOException {
        this(server.port());
    }

    InlineRedisClient(int port) throws IOException {
        socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setTcpNoDelay(true);
        in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
    }

    String call(String command) throws IOException {
        socket.getOutputStream().write((command + "\r\n").getBytes(UTF_8));
        String line = in.readLine();
        if (line == null || line.startsWith("-")) {
            throw new IOException(command + " failed: " + line);
        }
        if (!line.startsWith("$")) {
            return line.substring(1);
        }
        StringBuilder text = new StringBuilder();
        for (int left = Integer.parseInt(line.substring(1)); left > 0; left--) {
            text.append((char) in.read());
        }
        in.readLine();
        return text.toString();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
