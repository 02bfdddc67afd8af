package io.mainstay.cli;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/// The body of one HTTP response: fixed-length, chunked, or delimited by the close of the
/// connection.
final class AdminResponseBody extends InputStream {

    private static final long UNTIL_CLOSE = Long.MAX_VALUE;

    private final AdminHttpConnection connection;
    private final boolean chunked;

    /// Unread bytes of the body, or of the current chunk.
    private long remaining;

    private boolean ended;

    private AdminResponseBody(AdminHttpConnection connection, boolean chunked, long remaining) {
        this.connection = connection;
        this.chunked = chunked;
        this.remaining = remaining;
        this.ended = !chunked && remaining == 0;
    }

    static AdminResponseBody ofLength(AdminHttpConnection connection, long length) {
        return new AdminResponseBody(connection, false, length);
    }

    static AdminResponseBody ofChunks(AdminHttpConnection connection) {
        return new AdminResponseBody(connection, true, 0);
    }

    static AdminResponseBody untilClose(AdminHttpConnection connection) {
        return new AdminResponseBody(connection, false, UNTIL_CLOSE);
    }

    /// Whether the body was read completely and the connection can carry another request.
    boolean isConnectionReusable() {
        return ended && remaining != UNTIL_CLOSE;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] to, int offset, int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (chunked && remaining == 0 && !ended) {
            nextChunk();
        }
        if (ended) {
            return -1;
        }
        int read = connection.in().read(to, offset, (int) Math.min(length, remaining));
        if (read < 0) {
            if (remaining != UNTIL_CLOSE) {
                throw new EOFException("the response is truncated");
            }
            ended = true;
        } else if (remaining != UNTIL_CLOSE) {
            remaining -= read;
            ended = !chunked && remaining == 0;
            endChunk();
        }
        return read;
    }

    private void nextChunk() throws IOException {
        String line = connection.readLine();
        int extension = line.indexOf(';');
        remaining = parseLength(extension < 0 ? line : line.substring(0, extension), 16);
        if (remaining == 0) {
            ended = true;
            while (!connection.readLine().isEmpty()) {
                // No command needs trailers.
            }
        }
    }

    /// Consumes the line break that follows a chunk's data.
    private void endChunk() throws IOException {
        if (chunked && remaining == 0 && !connection.readLine().isEmpty()) {
            throw new IOException("a response chunk is longer than its declared size");
        }
    }

    static long parseLength(String digits, int radix) throws IOException {
        try {
            long length = Long.parseLong(digits.strip(), radix);
            if (length >= 0 && length < UNTIL_CLOSE) {
                return length;
            }
        } catch (NumberFormatException e) {
            throw new IOException(
                    "the response has an invalid length or status '" + digits + "'", e);
        }
        throw new IOException("the response has an invalid length or status '" + digits + "'");
    }

    /// Closes the connection too: it is not reused after a streamed response.
    @Override
    public void close() {
        connection.close();
    }
}
