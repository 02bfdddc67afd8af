package io.mainstay.bench.registry;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;

/// The lower bound for any registry server: one selector thread that reads requests without parsing
/// them and sends a response of the size of a heartbeat response.
///
/// Its only argument is the response size. The size of an empty HTTP response selects that
/// response, 0 selects no response, and any other size sends that many zeros. Prints its port to
/// standard output and runs until standard input is closed.
public final class FloorServer {

    private static final byte[] HTTP_RESPONSE =
            "HTTP/1.1 200 OK\r\ncontent-length: 0\r\n\r\n".getBytes(StandardCharsets.US_ASCII);

    static final int HTTP_RESPONSE_BYTES = HTTP_RESPONSE.length;

    private FloorServer() {}

    public static void main(String[] args) throws IOException {
        int responseBytes = Integer.parseInt(args[0]);
        byte[] response =
                responseBytes == HTTP_RESPONSE_BYTES ? HTTP_RESPONSE : new byte[responseBytes];
        try (ServerSocketChannel server = ServerSocketChannel.open();
                Selector selector = Selector.open()) {
            server.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1024);
            server.configureBlocking(false);
            server.register(selector, SelectionKey.OP_ACCEPT);
            System.out.println(((InetSocketAddress) server.getLocalAddress()).getPort());
            Thread.ofPlatform()
                    .daemon()
                    .start(
                            () -> {
                                try {
                                    while (System.in.read() >= 0) {}
                                } catch (IOException e) {
                                    System.err.println("floor: " + e);
                                }
                                System.exit(0);
                            });
            serve(server, selector, response);
        }
    }

    private static void serve(ServerSocketChannel server, Selector selector, byte[] response)
            throws IOException {
        ByteBuffer in = ByteBuffer.allocateDirect(16 * 1024);
        ByteBuffer out = ByteBuffer.allocateDirect(response.length).put(response).flip();
        while (true) {
            selector.select();
            var keys = selector.selectedKeys().iterator();
            while (keys.hasNext()) {
                SelectionKey key = keys.next();
                keys.remove();
                if (key.isAcceptable()) {
                    SocketChannel channel = server.accept();
                    channel.configureBlocking(false);
                    channel.register(selector, SelectionKey.OP_READ);
                } else {
                    SocketChannel channel = (SocketChannel) key.channel();
                    if (channel.read(in.clear()) < 0) {
                        channel.close();
                    } else if (response.length > 0) {
                        channel.write(out.rewind());
                    }
                }
            }
        }
    }
}
