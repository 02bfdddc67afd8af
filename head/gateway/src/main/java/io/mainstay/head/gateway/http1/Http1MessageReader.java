package io.mainstay.head.gateway.http1;

import io.mainstay.gateway.http.HeaderFields;
import io.netty.buffer.ByteBuf;
import io.netty.channel.WriteBufferWaterMark;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/// Reads consecutive HTTP/1.1 messages from one direction of a connection.
///
/// ```
/// HEAD ──► LENGTH ─────────────────────────► HEAD
///      ├─► SIZE ──► CHUNK ──► SIZE … TRAILERS ─┤
///      ├─► UNTIL_CLOSE                         │
///      └───────────────────────────────────────┘
/// ```
/// Bodies are delivered as slices of the input, except that the small chunks of one read are merged.
/// Only an incomplete head or line is buffered.
/// Confined to the connection's event loop.
public final class Http1MessageReader {

    private static final int MAX_HEAD_BYTES = 32 << 10;
    private static final int MAX_LINE_BYTES = 4 << 10;
    private static final int MAX_TRAILER_BYTES = 8 << 10;

    /// Below this size, the objects for a slice and its write take more memory than its bytes.
    public static final int SMALL_CHUNK_BYTES = 512;

    /// Bytes buffered for a slow reader before reading from the other side pauses. Larger than most
    /// responses, because pausing and resuming cost system calls.
    public static final WriteBufferWaterMark WATER_MARK =
            new WriteBufferWaterMark(64 << 10, 256 << 10);

    /// Spare capacity, so that filters can add headers without a new array.
    private static final int HEAD_SPARE_BYTES = 192;

    /// The empty trailers that most messages share.
    public static final HeaderFields NO_TRAILERS = new HeaderFields();

    /// Receives each message in order: its head, the chunks of its body, and its end.
    public interface ReadListener {

        /// @param bytes the head, which ends at `end`; the listener takes ownership
        /// @return the body length, [ResponseHead#CHUNKED] or [ResponseHead#UNTIL_CLOSE]
        long onHead(byte[] bytes, int end) throws BadMessageException;

        /// @param chunk the listener must release it
        void onBody(ByteBuf chunk);

        /// @param trailers the headers after the last chunk; must not be modified
        void onMessageEnd(HeaderFields trailers);

        /// Whether the reader should stop before the following bytes.
        boolean isPaused();
    }

    private enum State {
        HEAD,
        LENGTH,
        SIZE,
        CHUNK,
        CHUNK_END,
        TRAILERS,
        UNTIL_CLOSE
    }

    private final ReadListener listener;
    private State state = State.HEAD;
    private long remaining;
    private byte @Nullable [] partial;
    private int partialLength;
    private int trailerLineStart;
    private boolean expectLineFeed;

    /// The small chunks of the current read that are not delivered yet.
    private @Nullable ByteBuf merged;

    public Http1MessageReader(ReadListener listener) {
        this.listener = listener;
    }

    /// Whether a message has started but not ended.
    public boolean isMidMessage() {
        return state != State.HEAD || partialLength > 0;
    }

    /// Reads as much as possible. Bytes remain in `in` while [ReadListener#isPaused] is true.
    public void read(ByteBuf in) throws BadMessageException {
        try {
            readMessages(in);
        } finally {
            deliverMerged();
        }
    }

    private void readMessages(ByteBuf in) throws BadMessageException {
        while (in.isReadable() && !listener.isPaused()) {
            switch (state) {
                case HEAD -> readHead(in);
                case LENGTH -> {
                    readBodyBytes(in);
                    if (remaining == 0) {
                        endMessage(NO_TRAILERS);
                    }
                }
                case SIZE -> readChunkSize(in);
                case CHUNK -> {
                    readBodyBytes(in);
                    if (remaining == 0) {
                        state = State.CHUNK_END;
                    }
                }
                case CHUNK_END -> {
                    if (readLine(in, 2)) {
                        if (partialLength != 2) {
                            throw HttpHeadParser.badRequest(
                                    "Chunk is longer than its declared size");
                        }
                        partialLength = 0;
                        state = State.SIZE;
                    }
                }
                case TRAILERS -> readTrailers(in);
                case UNTIL_CLOSE -> listener.onBody(in.readRetainedSlice(in.readableBytes()));
            }
        }
    }

    /// Handles the end of the connection.
    ///
    /// @return `false` if a message was truncated
    public boolean onConnectionClosed() {
        if (state == State.UNTIL_CLOSE) {
            endMessage(NO_TRAILERS);
            return true;
        }
        return !isMidMessage();
    }

    private void readBodyBytes(ByteBuf in) {
        int length = (int) Math.min(remaining, in.readableBytes());
        if (state == State.CHUNK && length < SMALL_CHUNK_BYTES) {
            remaining -= length;
            if (merged == null) {
                merged = in.alloc().buffer(length);
            }
            merged.writeBytes(in, length);
        } else if (merged != null) {
            // The listener may pause or close in response, so the next chunk waits for the loop.
            deliverMerged();
        } else {
            remaining -= length;
            listener.onBody(in.readRetainedSlice(length));
        }
    }

    private void deliverMerged() {
        ByteBuf chunks = merged;
        if (chunks != null) {
            merged = null;
            listener.onBody(chunks);
        }
    }

    private void endMessage(HeaderFields trailers) {
        state = State.HEAD;
        listener.onMessageEnd(trailers);
    }

    private void readHead(ByteBuf in) throws BadMessageException {
        if (partialLength == 0 && (expectLineFeed || in.getByte(in.readerIndex()) == '\r')) {
            // Old clients send one empty line before a request.
            if (expectLineFeed && in.getByte(in.readerIndex()) != '\n') {
                throw HttpHeadParser.badRequest("Bare CR before the start line");
            }
            in.skipBytes(1);
            expectLineFeed = !expectLineFeed;
            return;
        }
        int end = findHeadEnd(in);
        int length = end < 0 ? in.readableBytes() : end - in.readerIndex();
        if (partialLength + length > MAX_HEAD_BYTES) {
            throw new BadMessageException(
                    431, "Header section exceeds " + MAX_HEAD_BYTES + " bytes");
        }
        byte[] bytes =
                partial == null
                        ? new byte[length + HEAD_SPARE_BYTES]
                        : Arrays.copyOf(partial, partialLength + length + HEAD_SPARE_BYTES);
        in.readBytes(bytes, partialLength, length);
        if (end < 0) {
            partial = bytes;
            partialLength += length;
            return;
        }
        int headLength = partialLength + length;
        partial = null;
        partialLength = 0;
        startBody(listener.onHead(bytes, headLength));
    }

    private void startBody(long length) {
        if (length == ResponseHead.CHUNKED) {
            state = State.SIZE;
        } else if (length == ResponseHead.UNTIL_CLOSE) {
            state = State.UNTIL_CLOSE;
        } else if (length == 0) {
            endMessage(NO_TRAILERS);
        } else {
            remaining = length;
            state = State.LENGTH;
        }
    }

    /// Returns the position after the empty line, or -1 if it has not arrived. A bare LF also ends
    /// the search; the parser then rejects the head.
    private int findHeadEnd(ByteBuf in) {
        int from = in.readerIndex();
        int to = in.writerIndex();
        int position = from;
        while (true) {
            int lineFeed = in.indexOf(position, to, (byte) '\n');
            if (lineFeed < 0) {
                return -1;
            }
            // Look for a line that is empty or has only a CR.
            int back = lineFeed - 1;
            if (byteAt(in, from, back) == '\r') {
                back--;
            }
            if (byteAt(in, from, back) == '\n') {
                return lineFeed + 1;
            }
            position = lineFeed + 1;
        }
    }

    /// Returns a byte of the input. Positions before `from` refer to the buffered bytes.
    private int byteAt(ByteBuf in, int from, int index) {
        if (index >= from) {
            return in.getByte(index);
        }
        int before = partialLength + index - from;
        return partial == null || before < 0 ? 0 : partial[before];
    }

    /// Appends a line to the buffered bytes. Returns `false` if the line is incomplete.
    private boolean readLine(ByteBuf in, int maxBytes) throws BadMessageException {
        int lineFeed = in.indexOf(in.readerIndex(), in.writerIndex(), (byte) '\n');
        int length = (lineFeed < 0 ? in.writerIndex() : lineFeed + 1) - in.readerIndex();
        if (partialLength + length > maxBytes) {
            throw HttpHeadParser.badRequest("Line in a chunked body is too long");
        }
        byte[] old = partial == null ? new byte[0] : partial;
        byte[] bytes =
                old.length < partialLength + length
                        ? Arrays.copyOf(old, partialLength + length + 32)
                        : old;
        in.readBytes(bytes, partialLength, length);
        partial = bytes;
        partialLength += length;
        if (lineFeed >= 0 && (partialLength < 2 || bytes[partialLength - 2] != '\r')) {
            throw HttpHeadParser.badRequest("Line ends with a bare LF instead of CRLF");
        }
        return lineFeed >= 0;
    }

    private void readChunkSize(ByteBuf in) throws BadMessageException {
        if (!readLine(in, MAX_LINE_BYTES)) {
            return;
        }
        byte[] line = partial;
        long size = 0;
        int position = 0;
        while (line != null && Character.digit(line[position], 16) >= 0 && position < 15) {
            size = size * 16 + Character.digit(line[position++], 16);
        }
        // Chunk extensions after a semicolon are ignored and not forwarded.
        if (line == null || position == 0 || (line[position] != '\r' && line[position] != ';')) {
            throw HttpHeadParser.badRequest("Chunk size is not a hexadecimal number");
        }
        for (int i = position; i < partialLength - 2; i++) {
            if ((line[i] >= 0 && line[i] < ' ' && line[i] != '\t') || line[i] == 127) {
                throw HttpHeadParser.badRequest("Chunk extension contains a control character");
            }
        }
        partialLength = 0;
        remaining = size;
        trailerLineStart = 0;
        if (size == 0) {
            deliverMerged();
        }
        state = size == 0 ? State.TRAILERS : State.CHUNK;
    }

    private void readTrailers(ByteBuf in) throws BadMessageException {
        if (!readLine(in, MAX_TRAILER_BYTES)) {
            return;
        }
        byte[] lines = partial;
        if (lines != null && partialLength - trailerLineStart > 2) {
            trailerLineStart = partialLength;
            return;
        }
        HeaderFields trailers = NO_TRAILERS;
        if (lines != null && partialLength > 2) {
            // Include the empty line, which the head parser expects.
            HttpHeadParser parser =
                    new HttpHeadParser(Arrays.copyOf(lines, partialLength), partialLength);
            parser.parseHeaders(0, false);
            if (parser.chunked
                    || parser.length >= 0
                    || parser.hasHopByHopHeaders
                    || parser.hostCount > 0) {
                throw HttpHeadParser.badRequest(
                        "Trailers must not contain framing, Host or hop-by-hop headers");
            }
            trailers = parser.fields;
        }
        partialLength = 0;
        partial = null;
        endMessage(trailers);
    }
}
