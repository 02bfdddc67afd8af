package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.regex.Pattern;

/// Fuzzes the gateway with corrupt requests. A service must receive only complete, unambiguous
/// requests, and no more of them than the gateway counted.
class CorruptRequestsTest {

    private static final int CONNECTIONS = Integer.getInteger("mainstay.connections", 1_500);

    private static final Pattern HEAD =
            Pattern.compile(
                    "[!#$%&'*+.^_`|~0-9A-Za-z-]+ (/|\\*)[!-~\\x80-\\xff&&[^#\\\\]]* HTTP/1\\.1\r\n"
                            + "([!#$%&'*+.^_`|~0-9A-Za-z-]+:[\\t\\x20-\\x7e\\x80-\\xff]*\r\n)+\r\n");
    private static final Pattern HOSTS = Pattern.compile("(?im)^host:");
    private static final Pattern LENGTHS =
            Pattern.compile("(?im)^(content-length|transfer-encoding):");

    private static final List<String> PIECES =
            List.of(
                    "\r\n",
                    "\n",
                    "\r",
                    "\0",
                    " ",
                    "\t",
                    ":",
                    "0",
                    "\r\n\r\n",
                    "0\r\n\r\n",
                    "GET /in HTTP/1.1\r\nHost: a\r\n\r\n",
                    "Content-Length: 3\r\n",
                    "Transfer-Encoding: chunked\r\n",
                    "Connection: close\r\n",
                    "Expect: 100-continue\r\n",
                    "Upgrade: websocket\r\n",
                    "\u00ff",
                    ";",
                    "%",
                    "..",
                    "/");

    @TempDir Path directory;

    private final List<String> violations = Collections.synchronizedList(new ArrayList<>());

    @Test
    void noServiceReceivesACorruptRequest() throws Exception {
        boolean anew = Boolean.getBoolean("mainstay.long");
        long seed = Long.getLong("mainstay.seed", anew ? System.nanoTime() : 1);
        SplittableRandom random = new SplittableRandom(seed);
        try (ScriptedService service = new ScriptedService(this::respond);
                GatewayFixture gateway = new GatewayFixture(directory)) {
            gateway.route("all", service.url());
            for (int i = 0; i < CONNECTIONS; i++) {
                int requests = random.nextInt(1, 5);
                StringBuilder bytes = new StringBuilder();
                for (int number = 0; number < requests; number++) {
                    bytes.append(request(random, number));
                }
                boolean whole = random.nextInt(4) == 0;
                if (!whole) {
                    for (int times = random.nextInt(1, 4); times > 0; times--) {
                        corrupt(random, bytes);
                    }
                }
                try (Socket socket = gateway.connect()) {
                    send(random, socket, bytes.toString());
                    if (whole) {
                        String responses = GatewayFixture.read(socket, requests);
                        for (int number = 0; number < requests; number++) {
                            assertThat(responses).as("seed %d", seed).contains("<" + number + ">");
                        }
                    }
                }
            }
            assertThat(gateway.sendAndRead("GET /0 HTTP/1.1\r\nHost: a\r\n\r\n", 1))
                    .as("seed %d", seed)
                    .startsWith("HTTP/1.1 200 ");
            assertThat(violations).as("seed %d", seed).isEmpty();
            assertThat((long) service.heads().size())
                    .as("requests at the service, seed %d", seed)
                    .isGreaterThan(CONNECTIONS / 4)
                    .isLessThanOrEqualTo(gateway.requests("all"));
        }
    }

    private static String request(SplittableRandom random, int number) {
        String line = " /" + number + "?a=b HTTP/1.1\r\nHost: a\r\nX-Some: thing\r\n";
        return switch (random.nextInt(3)) {
            case 0 -> "GET" + line + "\r\n";
            case 1 -> "POST" + line + "Content-Length: 11\r\n\r\nhello\r\n\r\nab";
            default ->
                    "PUT"
                            + line
                            + "Transfer-Encoding: chunked\r\n\r\n5\r\nhello\r\nA;x=y\r\n0\r\n\r\nGET /\r\n0\r\nX-End: 1\r\n\r\n";
        };
    }

    private static void corrupt(SplittableRandom random, StringBuilder bytes) {
        int at = random.nextInt(bytes.length());
        int end = Math.min(bytes.length(), at + random.nextInt(1, 12));
        switch (random.nextInt(4)) {
            case 0 -> bytes.setCharAt(at, (char) random.nextInt(256));
            case 1 -> bytes.delete(at, end).append(' ');
            case 2 -> bytes.insert(at, bytes.substring(at, end));
            default -> bytes.insert(at, PIECES.get(random.nextInt(PIECES.size())));
        }
    }

    private static void send(SplittableRandom random, Socket socket, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.ISO_8859_1);
        try {
            int cut = random.nextInt(bytes.length + 1);
            socket.getOutputStream().write(bytes, 0, cut);
            socket.getOutputStream().write(bytes, cut, bytes.length - cut);
        } catch (IOException refused) {
            // The gateway may close as soon as it detects the error.
        }
    }

    private boolean respond(String head, int number, InputStream in, java.io.OutputStream out)
            throws IOException {
        boolean chunked =
                head.toLowerCase(java.util.Locale.ROOT).contains("\r\ntransfer-encoding:");
        if (!HEAD.matcher(head).matches()
                || HOSTS.matcher(head).results().count() != 1
                || LENGTHS.matcher(head).results().count() > 1) {
            violations.add(head);
        }
        if (chunked) {
            readChunks(in);
        } else {
            in.readNBytes(ScriptedService.length(head));
        }
        String path = head.substring(head.indexOf('/') + 1);
        String body = "<" + path.charAt(0) + ">";
        ScriptedService.write(out, "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\n");
        if (!head.startsWith("HEAD ")) {
            ScriptedService.write(out, body);
        }
        return true;
    }

    private void readChunks(InputStream in) throws IOException {
        while (true) {
            String size = line(in);
            if (!size.matches("[0-9a-fA-F]{1,8}")) {
                violations.add("chunk of " + size);
            }
            int length = Integer.parseInt(size, 16);
            if (length == 0) {
                while (!line(in).isEmpty()) {
                    // Trailers.
                }
                return;
            }
            in.readNBytes(length);
            if (!line(in).isEmpty()) {
                violations.add("chunk that does not end");
            }
        }
    }

    private static String line(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        while (line.length() < 2 || line.charAt(line.length() - 1) != '\n') {
            int next = in.read();
            if (next < 0) {
                throw new IOException("the gateway closed");
            }
            line.append((char) next);
        }
        return line.substring(0, line.length() - 2);
    }
}
