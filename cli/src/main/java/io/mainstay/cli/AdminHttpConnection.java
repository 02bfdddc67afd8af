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
import java.security.cert.CertificateException;
import java.time.Duration;
import java.util.Locale;

import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;

/// A minimal HTTP/1.1 connection to the admin API. The JDK's HTTP client takes longer to start than
/// most commands take to run.
final class AdminHttpConnection {

    /// A write up to this size does not block, even if the peer is not reading.
    private static final int MIN_SEND_BUFFER_BYTES = 32 * 1024;

    private static final int MAX_LINE = 64 * 1024;
    private static final int MAX_HEADERS = 200;

    private final Socket socket;
    private final InputStream in;

    /// The first byte that the server sent, or -1.
    private int firstByte = -1;

    AdminHttpConnection(Socket socket) throws IOException {
        this.socket = socket;
        this.in = new BufferedInputStream(socket.getInputStream(), 16 * 1024);
    }

    /// @param sslContext the trusted CAs for an https node; null for the JDK's defaults
    /// @param timeout for the connect, and for each read of the TLS handshake
    static AdminHttpConnection open(URI server, @Nullable SSLContext sslContext, Duration timeout)
            throws IOException {
        boolean tls = "https".equals(server.getScheme());
        // An IPv6 address keeps its brackets, which Java accepts.
        String host = server.getHost();
        int port = server.getPort() >= 0 ? server.getPort() : tls ? 443 : 80;
        Socket socket = new Socket();
        try {
            socket.setTcpNoDelay(true);
            socket.connect(new InetSocketAddress(host, port), (int) timeout.toMillis());
            return new AdminHttpConnection(
                    tls ? startTls(socket, host, port, sslContext, timeout) : socket);
        } catch (IOException | RuntimeException e) {
            socket.close();
            throw e;
        }
    }

    /// Returns whether the server of an `http` URL responds to a TLS handshake. Sends no request.
    static boolean speaksTls(URI server, Duration timeout) {
        int port = server.getPort() >= 0 ? server.getPort() : 80;
        try {
            open(URI.create("https://" + server.getHost() + ":" + port), null, timeout).close();
            return true;
        } catch (IOException failed) {
            // An untrusted certificate shows TLS too.
            return failed.getCause() instanceof CertificateException;
        }
    }

    /// Returns whether the server has responded with text. A TLS port sends nothing or an alert.
    boolean hasReceivedText() {
        return firstByte >= ' ';
    }

    private static Socket startTls(
            Socket plain, String host, int port, @Nullable SSLContext sslContext, Duration timeout)
            throws IOException {
        SSLContext context = sslContext == null ? defaultSslContext() : sslContext;
        SSLSocket socket =
                (SSLSocket) context.getSocketFactory().createSocket(plain, host, port, true);
        SSLParameters parameters = socket.getSSLParameters();
        // Verify the host name. Otherwise any certificate from a trusted CA would be accepted.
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

    /// Sends a request and returns once the response headers have arrived.
    ///
    /// @param head the request line and headers, including the final empty line
    /// @param timeout for the start of the response, and then for each read
    /// @throws SocketTimeoutException if the timeout expires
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
            // A server may reject a request without reading all of it, so a response may already be
            // waiting.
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
            // The request was sent in time.
        } catch (IOException closed) {
            // The socket is closed anyway.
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
        String etag = null;
        for (int i = 0; i < MAX_HEADERS; i++) {
            String line = readLine();
            if (line.isEmpty()) {
                return new HttpResponse(
                        status,
                        empty ? AdminResponseBody.ofLength(this, 0) : body,
                        keepAlive,
                        etag);
            }
            int colon = Math.max(0, line.indexOf(':'));
            String value = line.substring(colon + 1).strip();
            switch (line.substring(0, colon).toLowerCase(Locale.ROOT)) {
                case "content-length" ->
                        body =
                                AdminResponseBody.ofLength(
                                        this, AdminResponseBody.parseLength(value, 10));
                case "transfer-encoding" -> body = AdminResponseBody.ofChunks(this);
                case "etag" -> etag = value;
                case "connection" -> keepAlive = !value.equalsIgnoreCase("close");
                default -> {}
            }
        }
        throw new IOException("the response has too many headers");
    }

    /// Returns the next line without its terminator.
    String readLine() throws IOException {
        StringBuilder line = new StringBuilder();
        for (int c = in.read(); c != '\n'; c = in.read()) {
            if (c < 0) {
                throw new java.io.EOFException("the response is truncated");
            }
            if (firstByte < 0) {
                firstByte = c;
            }
            if (line.length() == MAX_LINE) {
                throw new IOException("a line of the response is too long");
            }
            line.append((char) c);
        }
        int end = line.length();
        return line.substring(0, end > 0 && line.charAt(end - 1) == '\r' ? end - 1 : end);
    }

    /// Disables the read timeout, because a streamed response may be idle for any length of time.
    void disableReadTimeout() throws IOException {
        socket.setSoTimeout(0);
    }

    InputStream in() {
        return in;
    }

    /// Also unblocks a thread that waits for a response.
    void close() {
        try {
            socket.close();
        } catch (IOException e) {
            // The connection is no longer needed.
        }
    }

    /// @param body must be read to its end before the next request
    /// @param keepAlive whether the connection may carry another request
    record HttpResponse(
            int status, AdminResponseBody body, boolean keepAlive, @Nullable String etag) {}
}
