package io.mainstay.it.gateway.differential;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;

/// One HTTP request that is sent to a gateway as raw bytes.
///
/// @param route the predicate or filter that its path targets
/// @param head the request head, without the number header and the final empty line
record RawHttpRequest(String route, String head, String body) {

    /// @param fields the headers, with lower-case names and values in order
    record Reply(int status, TreeMap<String, List<String>> fields, String body) {}

    Reply send(int port, String number) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(30_000);
            socket.setTcpNoDelay(true);
            String bytes = head + "X-Number: " + number + "\r\nConnection: close\r\n\r\n" + body;
            socket.getOutputStream().write(bytes.getBytes(StandardCharsets.ISO_8859_1));
            return read(new BufferedInputStream(socket.getInputStream()), head.startsWith("HEAD"));
        }
    }

    private static Reply read(InputStream in, boolean bodiless) throws IOException {
        String status = line(in);
        TreeMap<String, List<String>> fields = new TreeMap<>();
        for (String line = line(in); !line.isEmpty(); line = line(in)) {
            int colon = line.indexOf(':');
            fields.computeIfAbsent(
                            line.substring(0, colon).toLowerCase(Locale.ROOT),
                            _ -> new ArrayList<>())
                    .add(line.substring(colon + 1).strip());
        }
        int code = Integer.parseInt(status.substring(9, 12));
        String body = "";
        if (!bodiless && code != 204 && code != 304) {
            body = fields.containsKey("transfer-encoding") ? chunks(in) : text(in.readAllBytes());
        }
        return new Reply(code, fields, body);
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }

    private static String chunks(InputStream in) throws IOException {
        StringBuilder body = new StringBuilder();
        for (int size = Integer.parseInt(line(in), 16);
                size > 0;
                size = Integer.parseInt(line(in), 16)) {
            body.append(text(in.readNBytes(size)));
            line(in);
        }
        return body.toString();
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new IOException("the answer ends early: " + line);
            }
            line.append((char) next);
        }
        return line.toString().strip();
    }
}
