package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Locale;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/// One connection to a node, with as much HTTP/1.1 as the admin API needs: the JDK's own client takes longer to start than most
/// commands take to run.
final class AdminHttpConnection {

    /// What a socket takes without anybody who reads at the other end, at least.
    private static final int MIN_SEND_BUFFER_BYTES = 32 * 1024;

    private static final int MAX_LINE = 64 * 1024;
    private static final int MAX_HEADERS = 200;

    private final Socket socket;
    private final InputStream in;

    private AdminHttpConnection(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new BufferedInputStream(socket.getInputStream(), 16 * 1024);
    }

    /// @param sslContext who vouches for an https node; null for those that the JDK trusts
    /// @param timeout for the connection, and for each answer of a TLS handshake
    static AdminHttpConnection open(URI server, @Nullable SSLContext sslContext, Duration timeout)
            throws IOException {
        boolean tls = "https".equals(server.getScheme());
        // An IPv6 address stands in brackets, which Java takes as they are.
        String host = server.getHost();
        int port = server.getPort() >= 0 ? server.getPort() : tls ? 443 : 80;
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress(host, port), (int) timeout.toMillis());
            return new AdminHttpConnection(tls ? startTls(socket, host, port, sslContext, timeout) : socket);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    private static Socket startTls(
            Socket plain, String host, int port, @Nullable SSLContext sslContext, Duration timeout)
            throws IOException {
        SSLContext context = sslContext == null ? defaultSslContext() : sslContext;
        SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket(plain, host, port, true);
        SSLParameters parameters = socket.getSSLParameters();
        // Without it any certificate would do that somebody vouches for.
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        socket.setSoTimeout((int) timeout.toMillis());
        socket.startHandshake();
        return socket;
    }

    private static SSLContext defaultSslContext() throws IOException {
        try {
            return SSLContext.getDefault();
        } catch (java.security.NoSuchAlgorithmException e) {
            throw new IOException("this JVM has no default CA certificates", e);
        }
    }

    /// Sends a request and returns when the head of its answer is here.
    ///
    /// @param head the request's lines with the empty one at their end
    /// @param timeout for the answer to begin, and after that for each part of it
    /// @throws SocketTimeoutException if it did not come in time
    HttpResponse exchange(String head, byte[] body, Duration timeout) throws IOException {
        socket.setSoTimeout((int) timeout.toMillis());
        send(head.getBytes(StandardCharsets.ISO_8859_1), body, timeout);
        HttpResponse response = readResponseHead();
        while (response.status() < 200) {
            response = readResponseHead();
        }
        return response;
    }

    private void send(byte[] head, byte[] body, Duration timeout) throws IOException {
        byte[] request = java.util.Arrays.copyOf(head, head.length + body.length);
        System.arraycopy(body, 0, request, head.length, body.length);
        Thread watchdog = null;
        if (request.length > MIN_SEND_BUFFER_BYTES) {
            watchdog = Thread.ofVirtual().start(() -> closeAfter(timeout));
        }
        try {
            socket.getOutputStream().write(request);
        } catch (IOException writeFailure) {
            if (socket.isClosed()) {
                throw new SocketTimeoutException("the node is not reading the request");
            }
            // Who refuses a request need not read all of it: the answer may be here.
            try {
                in.mark(1);
                if (in.read() < 0) {
                    throw writeFailure;
                }
                in.reset();
            } catch (IOException readFailure) {
                throw writeFailure;
            }
        } finally {
            if (watchdog != null) {
                watchdog.interrupt();
            }
        }
    }

    private void closeAfter(Duration timeout) {
        try {
            Thread.sleep(timeout);
            socket.close();
        } catch (InterruptedException sent) {
            // All is well.
        } catch (IOException closed) {
            // Then it is closed.
        }
    }

    /// @param line `HTTP/1.1 200 OK`
    private static int parseStatus(String line) throws IOException {
        if (line.startsWith("HTTP/1.") && line.length() >= 12) {
            int status = (int) AdminResponseBody.parseLength(line.substring(9, 12), 10);
            if (status >= 100) {
                return status;
            }
        }
        throw new IOException("the response is not HTTP");
    }

    private HttpResponse readResponseHead() throws IOException {
        int status = parseStatus(readLine());
        boolean empty = status < 200 || status == 204 || status == 304;
        AdminResponseBody body = AdminResponseBody.untilClose(this);
        boolean keepAlive = true;
        for (int i = 0; i < MAX_HEADERS; i++) {
            String line = readLine();
            if (line.isEmpty()) {
                return new HttpResponse(status, empty ? AdminResponseBody.ofLength(this, 0) : body, keepAlive);
            }
            int colon = Math.max(0, line.indexOf(':'));
            String value = line.substring(colon + 1).strip();
            switch (line.substring(0, colon).toLowerCase(Locale.ROOT)) {
                case "content-length" ->
                        body = AdminResponseBody.ofLength(this, AdminResponseBody.parseLength(value, 10));
                case "transfer-encoding" -> body = AdminResponseBody.ofChunks(this);
                case "connection" -> keepAlive = !value.equalsIgnoreCase("close");
                default -> {}
            }
        }
        throw new IOException("the response has too many headers");
    }

    /// The next line without its end.
    String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                throw new java.io.EOFException("the response is truncated");
            }
            if (line.length() == MAX_LINE) {
                throw new IOException("a line of the response is too long");
            }
            line.append((char) c);
        }
        int end = line.length();
        return line.substring(0, end > 0 && line.charAt(end - 1) == '\r' ? end - 1 : end);
    }

    /// For an answer that goes on as long as there is something to tell.
    void disableReadTimeout() throws IOException {
        socket.setSoTimeout(0);
    }

    InputStream in() {
        return in;
    }

    /// Ends what waits for an answer, too.
    void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // Nobody needs it any more.
        }
    }

    /// @param body to be read to its end before the next request
    /// @param keepAlive whether there may be a next one
    record HttpResponse(int status, AdminResponseBody body, boolean keepAlive) {}
}
