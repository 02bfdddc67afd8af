package io.mainstay.cli;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/// The body of one HTTP answer: of a known length, in chunks, or until the connection ends.
final class AdminResponseBody extends InputStream {

    private static final long UNTIL_CLOSE = Long.MAX_VALUE;

    private final AdminHttpConnection connection;
    private final boolean chunked;

    /// Bytes of the body, or of the present chunk, that are not read yet.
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

    /// Whether all of it was read, and the connection can take another request.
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
                // Trailers say nothing that a command needs.
            }
        }
    }

    /// The line break behind a chunk's bytes is no part of them.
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
            throw new IOException("the response has an invalid length or status '" + digits + "'", e);
        }
        throw new IOException("the response has an invalid length or status '" + digits + "'");
    }

    /// Nothing more is expected from a connection that brings this.
    @Override
    public void close() {
        connection.close();
    }
}
