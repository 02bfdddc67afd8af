package io.mainstay.head.seata;

import static io.mainstay.head.seata.SeataFields.longString;
import static io.mainstay.head.seata.SeataFields.string;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// A request from a Seata client, with its decoder.
sealed interface SeataRequest {

    /// Registers a transaction manager (TM) or a resource manager (RM).
    ///
    /// @param application the application id
    /// @param group the transaction service group
    /// @param extra additional client data, including credentials
    /// @param resources comma-separated resource names; empty for a TM
    record Register(
            boolean isRm,
            String version,
            String application,
            String group,
            String extra,
            String resources)
            implements SeataRequest {}

    record Begin(int timeoutMs, String name) implements SeataRequest {}

    record Commit(String xid) implements SeataRequest {}

    record Rollback(String xid) implements SeataRequest {}

    record Status(String xid) implements SeataRequest {}

    /// Reports the status of a saga that the client executes.
    record GlobalReport(String xid, int status) implements SeataRequest {}

    /// @param rows in the format `table:key,key;table:key`
    /// @param data returned to the client with the branch commit or rollback
    record BranchRegister(
            String xid, SeataBranchType type, String resource, String rows, String data)
            implements SeataRequest {}

    /// @param status Seata's branch status
    /// @param data replaces the branch's data, unless it is empty
    record BranchReport(String xid, long branch, int status, String data, SeataBranchType type)
            implements SeataRequest {}

    record LockQuery(String xid, String resource, String rows) implements SeataRequest {}

    record Merged(List<SeataRequest> all) implements SeataRequest {}

    /// @throws IllegalArgumentException if the message is malformed or not a known request
    static SeataRequest read(ByteBuffer in) {
        try {
            return read(in.getShort(), in);
        } catch (BufferUnderflowException tooShort) {
            throw new IllegalArgumentException("the message is truncated", tooShort);
        }
    }

    private static SeataRequest read(int type, ByteBuffer in) {
        return switch (type) {
            case SeataMessageType.REGISTER_TM -> register(false, in);
            case SeataMessageType.REGISTER_RM -> register(true, in);
            case SeataMessageType.BEGIN -> new Begin(in.getInt(), string(in));
            case SeataMessageType.COMMIT -> new Commit(readXid(in));
            case SeataMessageType.ROLLBACK -> new Rollback(readXid(in));
            case SeataMessageType.STATUS -> new Status(readXid(in));
            case SeataMessageType.REPORT -> new GlobalReport(readXid(in), in.get());
            case SeataMessageType.BRANCH_REGISTER -> branch(in);
            case SeataMessageType.LOCK_QUERY -> {
                BranchRegister request = branch(in);
                yield new LockQuery(request.xid(), request.resource(), request.rows());
            }
            case SeataMessageType.BRANCH_REPORT -> {
                String xid = string(in);
                long branch = in.getLong();
                int status = in.get();
                // The resource is known from the registration.
                string(in);
                yield new BranchReport(
                        xid, branch, status, longString(in), SeataBranchType.of(in.get()));
            }
            case SeataMessageType.MERGED -> merged(in);
            default -> throw new IllegalArgumentException("unknown request type " + type);
        };
    }

    /// Trailing fields are optional.
    private static Register register(boolean isRm, ByteBuffer in) {
        String version = string(in);
        String application = in.remaining() < 2 ? "" : string(in);
        String group = in.remaining() < 2 ? "" : string(in);
        String extra = in.remaining() < 2 ? "" : string(in);
        return new Register(
                isRm, version, application, group, extra, in.remaining() < 4 ? "" : longString(in));
    }

    /// Reads the xid, and skips the unused string after it.
    private static String readXid(ByteBuffer in) {
        String xid = string(in);
        string(in);
        return xid;
    }

    private static BranchRegister branch(ByteBuffer in) {
        return new BranchRegister(
                string(in),
                SeataBranchType.of(in.get()),
                string(in),
                longString(in),
                longString(in));
    }

    private static Merged merged(ByteBuffer in) {
        in.getInt();
        int count = in.getShort();
        List<SeataRequest> all = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int type = in.getShort();
            if (type == SeataMessageType.MERGED) {
                throw new IllegalArgumentException(
                        "a merged message contains another merged message");
            }
            all.add(read(type, in));
        }
        return new Merged(all);
    }
}
