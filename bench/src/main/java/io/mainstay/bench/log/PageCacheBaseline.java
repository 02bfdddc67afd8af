package io.mainstay.bench.log;

import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.CompletableFuture;

/// Measures the lower bound for reading old records: a file in the page cache is sent to a loopback
/// socket, and the receiver discards the data.
final class PageCacheBaseline {

    private static final int CHUNK_BYTES = 1 << 20;

    private PageCacheBaseline() {}

    /// @param directory the directory for the temporary file
    /// @return the duration in seconds
    static double send(Path directory, long bytes) throws IOException {
        Path path = directory.resolve("page-cache");
        try (FileChannel file =
                        FileChannel.open(
                                path,
                                StandardOpenOption.CREATE_NEW,
                                StandardOpenOption.READ,
                                StandardOpenOption.WRITE);
                ServerSocketChannel server = ServerSocketChannel.open()) {
            for (long at = 0; at < bytes; at += CHUNK_BYTES) {
                file.write(ByteBuffer.allocate(CHUNK_BYTES), at);
            }
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
            int port = ((InetSocketAddress) server.getLocalAddress()).getPort();
            CompletableFuture<Long> reader = CompletableFuture.supplyAsync(() -> drain(port));
            long startNanos = System.nanoTime();
            try (SocketChannel socket = server.accept()) {
                for (long at = 0; at < bytes; ) {
                    at += file.transferTo(at, bytes - at, socket);
                }
            }
            long read = reader.join();
            if (read != bytes) {
                throw new IOException("Received only %d of %d bytes".formatted(read, bytes));
            }
            return (System.nanoTime() - startNanos) / 1e9;
        } finally {
            Files.deleteIfExists(path);
        }
    }

    private static long drain(int port) {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port);
                InputStream in = socket.getInputStream()) {
            byte[] chunk = new byte[CHUNK_BYTES];
            long total = 0;
            for (int read = in.read(chunk); read >= 0; read = in.read(chunk)) {
                total += read;
            }
            return total;
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
