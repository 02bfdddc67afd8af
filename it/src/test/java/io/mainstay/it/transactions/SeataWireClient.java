package io.mainstay.it.transactions;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// One connection that speaks Seata's protocol message by message. It decides which
/// instance is connected and what it responds, which a stock client cannot be made to do.
public final class SeataWireClient implements AutoCloseable {

    public static final int TCC = 1;
    static final int XA = 3;

    static final int BRANCH_COMMIT = 3;
    static final int BRANCH_ROLLBACK = 5;
    public static final int COMMIT = 7;
    public static final int ROLLBACK = 9;

    private static final int BEGIN = 1;
    private static final int BRANCH_REGISTER = 11;
    private static final int BRANCH_REPORT = 13;
    private static final int REGISTER_TM = 101;
    private static final int REGISTER_RM = 103;
    private static final int HEADER_BYTES = 16;
    private static final String RESOURCE = "stock";

    /// A branch commit or rollback that the node sent.
    record Call(int id, int type, String xid, long branch) {}

    private record Frame(int id, int type, DataInputStream fields) {}

    private interface Fields {
        void write(DataOutputStream out) throws IOException;
    }

    private final Socket socket;

    public SeataWireClient(int port) throws IOException {
        this(new Socket(InetAddress.getLoopbackAddress(), port));
    }

    public SeataWireClient(Socket socket) throws IOException {
        this.socket = socket;
        socket.setSoTimeout(60_000);
    }

    public boolean registerTm(String application, String token) throws IOException {
        return call(REGISTER_TM, out -> identify(out, application, "ak=" + token)).readBoolean();
    }

    /// Sends no credentials, like the stock client.
    public boolean registerRm(String application) throws IOException {
        return registerRm(application, RESOURCE);
    }

    boolean registerRm(String application, String resource) throws IOException {
        return registerRm(application, resource, "");
    }

    /// @param extra such as `ak=TOKEN`
    public boolean registerRm(String application, String resource, String extra)
            throws IOException {
        Fields fields =
                out -> {
                    identify(out, application, extra);
                    out.writeInt(resource.length());
                    out.writeBytes(resource);
                };
        return call(REGISTER_RM, fields).readBoolean();
    }

    private static void identify(DataOutputStream out, String application, String extra)
            throws IOException {
        out.writeUTF("2.6.0");
        out.writeUTF(application);
        out.writeUTF("orders");
        out.writeUTF(extra);
    }

    public String begin() throws IOException {
        Fields fields =
                out -> {
                    out.writeInt(600_000);
                    out.writeUTF("order");
                };
        return succeeded(call(BEGIN, fields)).readUTF();
    }

    /// Sends begin requests that are padded to these sizes, and then reads all their xids.
    List<String> beginPipelined(int... paddings) throws IOException {
        for (int padding : paddings) {
            send(
                    0,
                    0,
                    BEGIN,
                    out -> {
                        out.writeInt(600_000);
                        out.writeUTF("order");
                        out.write(new byte[padding]);
                    });
        }
        List<String> xids = new ArrayList<>();
        while (xids.size() < paddings.length) {
            xids.add(succeeded(receive().fields()).readUTF());
        }
        return xids;
    }

    public long addBranch(String xid, int branchType) throws IOException {
        return addBranch(xid, branchType, RESOURCE);
    }

    long addBranch(String xid, int branchType, String resource) throws IOException {
        return addBranch(xid, branchType, resource, "");
    }

    public long addBranch(String xid, int branchType, String resource, String data)
            throws IOException {
        Fields fields =
                out -> {
                    out.writeUTF(xid);
                    out.writeByte(branchType);
                    out.writeUTF(resource);
                    out.writeInt(0);
                    out.writeInt(data.length());
                    out.writeBytes(data);
                };
        return succeeded(call(BRANCH_REGISTER, fields)).readLong();
    }

    /// Registers an AT branch that locks these rows, and returns whether that succeeded.
    public boolean lockRows(String xid, String rows) throws IOException {
        Fields fields =
                out -> {
                    out.writeUTF(xid);
                    out.writeByte(0);
                    out.writeUTF(RESOURCE);
                    out.writeInt(rows.length());
                    out.writeBytes(rows);
                    out.writeInt(0);
                };
        return call(BRANCH_REGISTER, fields).readBoolean();
    }

    /// Returns whether the node accepted the report.
    boolean reportXaBranch(String xid, long branch, int status) throws IOException {
        Fields fields =
                out -> {
                    out.writeUTF(xid);
                    out.writeLong(branch);
                    out.writeByte(status);
                    out.writeUTF("");
                    out.writeInt(0);
                    out.writeByte(XA);
                };
        return call(BRANCH_REPORT, fields).readBoolean();
    }

    /// Sends [#COMMIT] or [#ROLLBACK] and does not wait for the response.
    public void decide(int type, String xid) throws IOException {
        Fields fields =
                out -> {
                    out.writeUTF(xid);
                    out.writeUTF("");
                };
        send(0, 0, type, fields);
    }

    /// Waits for the response to [#decide], and returns its global status.
    public int decision() throws IOException {
        return succeeded(receive().fields()).readByte();
    }

    Call nextCall() throws IOException {
        Frame frame = receive();
        return new Call(
                frame.id(), frame.type(), frame.fields().readUTF(), frame.fields().readLong());
    }

    /// Returns the bytes that have arrived, without waiting.
    public byte[] readAvailable() throws IOException {
        return socket.getInputStream().readNBytes(socket.getInputStream().available());
    }

    void respond(Call call, int branchStatus) throws IOException {
        Fields fields =
                out -> {
                    out.write(new byte[] {1, 0});
                    out.writeUTF(call.xid());
                    out.writeLong(call.branch());
                    out.writeByte(branchStatus);
                };
        send(1, call.id(), call.type() + 1, fields);
    }

    private static DataInputStream succeeded(DataInputStream response) throws IOException {
        assertThat(response.readBoolean()).as("result code").isTrue();
        response.readByte();
        return response;
    }

    private DataInputStream call(int type, Fields fields) throws IOException {
        send(0, 0, type, fields);
        Frame response = receive();
        assertThat(response.type()).isEqualTo(type + 1);
        return response.fields();
    }

    private void send(int frameType, int id, int type, Fields fields) throws IOException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(body);
        out.writeShort(type);
        fields.write(out);
        ByteBuffer frame = ByteBuffer.allocate(HEADER_BYTES + body.size());
        frame.putShort((short) 0xdada).put((byte) 1).putInt(frame.capacity());
        frame.putShort((short) HEADER_BYTES).put(new byte[] {(byte) frameType, 1, 0}).putInt(id);
        socket.getOutputStream().write(frame.put(body.toByteArray()).array());
    }

    private Frame receive() throws IOException {
        DataInputStream in = new DataInputStream(socket.getInputStream());
        byte[] header = new byte[HEADER_BYTES];
        // Skips heartbeats, which have no body.
        do {
            in.readFully(header);
        } while (ByteBuffer.wrap(header).getInt(3) == HEADER_BYTES);
        byte[] body = in.readNBytes(ByteBuffer.wrap(header).getInt(3) - HEADER_BYTES);
        DataInputStream fields = new DataInputStream(new ByteArrayInputStream(body));
        return new Frame(ByteBuffer.wrap(header).getInt(12), fields.readShort(), fields);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
