package org.apache.curator.framework.recipes.leader;

import io.mainstay.it.zookeeper.suite.NodeCnxnFactory;

import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.server.ZooKeeperServer;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicLong;

/// Replaces the class with which Curator's tests inject faults. It has the same name and comes
/// first on the class path. This version is a proxy between the clients and a node.
///
/// The client that creates the first znode below `/mylock` loses its connection before the
/// response. For the next six seconds, any request other than a ping or a sync closes its
/// connection.
public final class ChaosMonkeyCnxnFactory extends NodeCnxnFactory {

    public static final String CHAOS_ZNODE = "/mylock";
    public static final String CHAOS_ZNODE_PREFIX = CHAOS_ZNODE + "/";
    public static final long LOCKOUT_DURATION_MS = 6000;

    /// The bytes of a request's length, xid and type, and of its path's length.
    private static final int BEFORE_PATH = 3 * Integer.BYTES;

    private static final long NEVER = Long.MIN_VALUE;

    private final ServerSocket behind;
    private final AtomicLong disturbedAt = new AtomicLong(NEVER);
    private final ServerSocket front = new ServerSocket();

    public ChaosMonkeyCnxnFactory() throws IOException {
        behind = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
    }

    @Override
    protected int nodePort() {
        return behind.getLocalPort();
    }

    @Override
    public void startup(ZooKeeperServer server, boolean start)
            throws IOException, InterruptedException {
        behind.close();
        super.startup(server, start);
        front.bind(getLocalAddress());
        Thread.ofVirtual().start(this::accept);
    }

    @Override
    public void shutdown() {
        try {
            front.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        super.shutdown();
    }

    private void accept() {
        try {
            while (true) {
                Socket client = front.accept();
                Socket node = new Socket(InetAddress.getLoopbackAddress(), nodePort());
                Link link = new Link(client, node);
                Thread.ofVirtual().start(() -> link.run(link::forwardRequests));
                Thread.ofVirtual().start(() -> link.run(link::forwardResponses));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private boolean isLockedOut() {
        long at = disturbedAt.get();
        return at != NEVER && System.nanoTime() - at < LOCKOUT_DURATION_MS * 1_000_000;
    }

    private final class Link {
        private final Socket client;
        private final Socket node;

        /// The xid of the request whose response is dropped, or 0 for none.
        private volatile int droppedXid;

        Link(Socket client, Socket node) {
            this.client = client;
            this.node = node;
        }

        interface Direction {
            void go() throws IOException;
        }

        void run(Direction way) {
            try (client;
                    node) {
                way.go();
            } catch (IOException ended) {
                // Closing both sockets stops the other direction too.
            }
        }

        void forwardRequests() throws IOException {
            DataInputStream in =
                    new DataInputStream(new BufferedInputStream(client.getInputStream()));
            pass(frame(in), node.getOutputStream());
            while (true) {
                ByteBuffer request = frame(in);
                int xid = request.getInt(Integer.BYTES);
                int type = request.getInt(2 * Integer.BYTES);
                if (type != OpCode.sync && type != OpCode.ping && isLockedOut()) {
                    return;
                }
                if ((type == OpCode.create || type == OpCode.create2)
                        && path(request).startsWith(CHAOS_ZNODE_PREFIX)
                        && disturbedAt.compareAndSet(NEVER, System.nanoTime())) {
                    droppedXid = xid;
                }
                pass(request, node.getOutputStream());
            }
        }

        void forwardResponses() throws IOException {
            DataInputStream in =
                    new DataInputStream(new BufferedInputStream(node.getInputStream()));
            pass(frame(in), client.getOutputStream());
            while (true) {
                ByteBuffer response = frame(in);
                if (droppedXid != 0 && response.getInt(Integer.BYTES) == droppedXid) {
                    return;
                }
                pass(response, client.getOutputStream());
            }
        }

        private static String path(ByteBuffer request) {
            int length = request.getInt(BEFORE_PATH);
            return new String(
                    request.array(), BEFORE_PATH + Integer.BYTES, length, StandardCharsets.UTF_8);
        }

        /// Reads one frame, including its length prefix.
        private static ByteBuffer frame(DataInputStream in) throws IOException {
            int length = in.readInt();
            ByteBuffer frame = ByteBuffer.allocate(Integer.BYTES + length).putInt(length);
            in.readFully(frame.array(), Integer.BYTES, length);
            return frame;
        }

        private static void pass(ByteBuffer frame, OutputStream out) throws IOException {
            out.write(frame.array());
            out.flush();
        }
    }
}
