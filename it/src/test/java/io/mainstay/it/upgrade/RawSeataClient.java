package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;

/// Sends the few requests of Seata's protocol that leave a row locked, which no stock client does.
final class RawSeataClient implements AutoCloseable {

    private static final int BEGIN = 1;
    private static final int BRANCH_REGISTER = 11;
    private static final int LOCK_QUERY = 21;
    private static final int REGISTER_TM = 101;
    private static final int HEADER_BYTES = 16;
    private static final String DATABASE = "jdbc:mysql://db.test/shop";

    private final Socket socket;

    RawSeataClient(NodeClients clients) throws IOException {
        socket = new Socket(clients.node().address(), clients.node().seataPort());
        socket.setSoTimeout((int) NodeClients.DEADLINE.toMillis());
        call(
                REGISTER_TM,
                out -> {
                    out.writeUTF("2.5.0");
                    out.writeUTF("shop");
                    out.writeUTF("default_tx_group");
                    out.writeUTF("ak=" + clients.facts().getProperty("token"));
                });
    }

    /// Begins a global transaction with the longest timeout; returns its XID.
    String begin() throws IOException {
        DataInputStream response =
                call(
                        BEGIN,
                        out -> {
                            out.writeInt(Integer.MAX_VALUE);
                            out.writeUTF("order");
                        });
        response.readByte();
        return response.readUTF();
    }

    void lock(String xid, String rows) throws IOException {
        call(BRANCH_REGISTER, branch(xid, rows));
    }

    boolean isLockable(String xid, String rows) throws IOException {
        DataInputStream response = call(LOCK_QUERY, branch(xid, rows));
        response.readByte();
        return response.readShort() == 1;
    }

    private static Body branch(String xid, String rows) {
        return out -> {
            out.writeUTF(xid);
            out.writeByte(0); // AT
            out.writeUTF(DATABASE);
            out.writeInt(rows.length());
            out.writeBytes(rows);
            out.writeInt(0);
        };
    }

    private interface Body {
        void write(DataOutputStream out) throws IOException;
    }

    /// Returns the part of the response after its result code, which must be success.
    private DataInputStream call(int type, Body body) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeShort(type);
        body.write(out);
        int length = HEADER_BYTES + bytes.size();
        socket.getOutputStream()
                .write(
                        ByteBuffer.allocate(length)
                                .putShort((short) 0xdada)
                                .put((byte) 1) // version
                                .putInt(length)
                                .putShort((short) HEADER_BYTES)
                                .put(
                                        new byte[] {
                                            0, 1, 0
                                        }) // a request, Seata's codec, no compression
                                .putInt(type)
                                .put(bytes.toByteArray())
                                .array());
        DataInputStream in = new DataInputStream(socket.getInputStream());
        int responseLength;
        // Skips heartbeats, which have no body.
        do {
            responseLength = ByteBuffer.wrap(in.readNBytes(HEADER_BYTES)).getInt(3);
        } while (responseLength == HEADER_BYTES);
        DataInputStream response =
                new DataInputStream(
                        new ByteArrayInputStream(in.readNBytes(responseLength - HEADER_BYTES)));
        assertThat(response.readUnsignedShort()).isEqualTo(type + 1);
        assertThat(response.readBoolean()).as("success of request %d", type).isTrue();
        return response;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
