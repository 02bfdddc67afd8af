package io.mainstay.bench.kernel;

import org.HdrHistogram.Histogram;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/// Measures the disk's throughput limit. One thread repeatedly appends a full window to a
/// zero-filled file and calls fdatasync.
public final class RawDiskBaseline implements AutoCloseable {

    private static final int FILE_BYTES = 256 << 20;

    private final FileChannel file;
    private long position;

    public RawDiskBaseline(Path path) throws IOException {
        file =
                FileChannel.open(
                        path,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE);
        ByteBuffer zeros = ByteBuffer.allocateDirect(1 << 20);
        for (long at = 0; at < FILE_BYTES; at += zeros.capacity()) {
            write(zeros.clear(), at);
        }
        file.force(true);
    }

    /// Appends and syncs windows of `windowBytes` for `nanos`.
    public ThroughputResult run(int windowBytes, int payloadBytes, long nanos) throws IOException {
        ByteBuffer window = ByteBuffer.allocateDirect(windowBytes);
        double cpuBefore = ThroughputResult.processCpuSeconds();
        long start = System.nanoTime();
        long windows = 0;
        while (System.nanoTime() - start < nanos) {
            append(window);
            file.force(false);
            windows++;
        }
        return new ThroughputResult(
                windows * (windowBytes / payloadBytes),
                payloadBytes,
                (System.nanoTime() - start) / 1e9,
                ThroughputResult.processCpuSeconds() - cpuBefore);
    }

    /// Appends `bytes` repeatedly for `nanos`, and returns the latency of the fdatasync after each
    /// append, in microseconds.
    public Histogram measureSyncLatency(int bytes, long nanos) throws IOException {
        ByteBuffer buffer = ByteBuffer.allocateDirect(bytes);
        Histogram micros = new Histogram(3);
        long start = System.nanoTime();
        while (System.nanoTime() - start < nanos) {
            append(buffer);
            long appended = System.nanoTime();
            file.force(false);
            micros.recordValue((System.nanoTime() - appended) / 1_000);
        }
        return micros;
    }

    private void append(ByteBuffer window) throws IOException {
        window.clear();
        if (position + window.remaining() > FILE_BYTES) {
            position = 0;
        }
        position += window.remaining();
        write(window, position - window.remaining());
    }

    private void write(ByteBuffer bytes, long at) throws IOException {
        while (bytes.hasRemaining()) {
            at += file.write(bytes, at);
        }
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
