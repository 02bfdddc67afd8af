package io.mainstay.cli.rehearsal;

import java.io.DataOutputStream;
import java.io.IOException;

/// Creates, updates and reads znodes over the ZooKeeper protocol. Generates traffic for the build's
/// training run, in which the JVM records its AOT caches.
public final class ZooKeeperTrainingClient {

    private static final int ITERATIONS = 2_000;
    private static final int PIPELINED_REQUESTS = 10;
    private static final int CREATE = 1;
    private static final int GET_DATA = 4;
    private static final int SET_DATA = 5;
    private static final int ALL_PERMISSIONS = 31;

    private ZooKeeperTrainingClient() {}

    /// @param port the ZooKeeper listener's port
    public static void run(int port) throws IOException {
        try (TrainingConnection connection = new TrainingConnection(port)) {
            connection.sendRequest(
                    out -> {
                        out.writeInt(0);
                        out.writeLong(0);
                        out.writeInt(30_000);
                        out.writeLong(0);
                        out.writeInt(16);
                        out.write(new byte[16]);
                        out.writeBoolean(false);
                    });
            connection.skipResponse();
            for (int i = 0; i < ITERATIONS; i++) {
                String path = "/rehearsal-" + i;
                connection.sendRequest(out -> writeCreate(out, path));
                connection.sendRequest(out -> writeSetData(out, path));
                connection.sendRequest(out -> writeGetData(out, path));
                // Exercise both single and pipelined requests.
                int pipelined = i % PIPELINED_REQUESTS == 0 ? PIPELINED_REQUESTS : 0;
                for (int more = 0; more < pipelined; more++) {
                    connection.sendRequest(out -> writeSetData(out, path));
                }
                for (int responses = 3 + pipelined; responses > 0; responses--) {
                    connection.skipResponse();
                }
            }
        }
    }

    private static void writeHeader(DataOutputStream out, int opCode, String path)
            throws IOException {
        out.writeInt(1);
        out.writeInt(opCode);
        TrainingConnection.writeString(out, path);
    }

    private static void writeData(DataOutputStream out) throws IOException {
        out.writeInt(100);
        out.write(new byte[100]);
    }

    private static void writeCreate(DataOutputStream out, String path) throws IOException {
        writeHeader(out, CREATE, path);
        writeData(out);
        out.writeInt(1);
        out.writeInt(ALL_PERMISSIONS);
        TrainingConnection.writeString(out, "world");
        TrainingConnection.writeString(out, "anyone");
        out.writeInt(0);
    }

    private static void writeSetData(DataOutputStream out, String path) throws IOException {
        writeHeader(out, SET_DATA, path);
        writeData(out);
        out.writeInt(-1);
    }

    private static void writeGetData(DataOutputStream out, String path) throws IOException {
        writeHeader(out, GET_DATA, path);
        out.writeBoolean(false);
    }
}
