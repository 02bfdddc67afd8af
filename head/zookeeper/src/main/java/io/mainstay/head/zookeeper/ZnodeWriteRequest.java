package io.mainstay.head.zookeeper;

import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.head.zookeeper.wire.JuteReader;
import io.mainstay.head.zookeeper.wire.JuteWriter;
import io.mainstay.head.zookeeper.wire.MalformedRecordException;
import io.mainstay.head.zookeeper.wire.OpCode;
import io.mainstay.head.zookeeper.wire.ZooKeeperErrorCode;
import io.netty.buffer.ByteBuf;

import java.util.ArrayList;
import java.util.List;

/// A decoded write request, single or multi. Also encodes its response.
///
/// @param type the request's opcode
/// @param opCodes the opcode of each change, which determines the format of its result
record ZnodeWriteRequest(int type, List<Integer> opCodes, List<ZnodeChange> changes) {

    /// The create modes, indexed by the flags of a create request.
    private static final CreateMode[] MODES = {
        CreateMode.PERSISTENT,
        CreateMode.EPHEMERAL,
        CreateMode.PERSISTENT_SEQUENTIAL,
        CreateMode.EPHEMERAL_SEQUENTIAL,
        CreateMode.CONTAINER,
        CreateMode.TTL,
        CreateMode.TTL_SEQUENTIAL
    };

    static boolean isSingleWrite(int type) {
        return switch (type) {
            case OpCode.CREATE,
                    OpCode.CREATE_2,
                    OpCode.CREATE_CONTAINER,
                    OpCode.CREATE_TTL,
                    OpCode.DELETE,
                    OpCode.SET_DATA,
                    OpCode.SET_ACL,
                    OpCode.CHECK ->
                    true;
            default -> false;
        };
    }

    static ZnodeWriteRequest decode(int type, JuteReader in) throws MalformedRecordException {
        if (type != OpCode.MULTI) {
            return new ZnodeWriteRequest(type, List.of(type), List.of(decodeChange(type, in)));
        }
        List<Integer> opCodes = new ArrayList<>();
        List<ZnodeChange> changes = new ArrayList<>();
        while (true) {
            int opCode = in.readInt();
            boolean done = in.readBool();
            in.readInt();
            if (done) {
                return new ZnodeWriteRequest(type, opCodes, changes);
            }
            if (!isSingleWrite(opCode)) {
                throw new MalformedRecordException(
                        "opcode " + opCode + " is not allowed in a multi");
            }
            opCodes.add(opCode);
            changes.add(decodeChange(opCode, in));
        }
    }

    private static ZnodeChange decodeChange(int opCode, JuteReader in)
            throws MalformedRecordException {
        String path = in.readString();
        return switch (opCode) {
            case OpCode.DELETE -> new ZnodeChange.Delete(path, in.readInt());
            case OpCode.CHECK -> new ZnodeChange.CheckVersion(path, in.readInt());
            case OpCode.SET_DATA -> {
                byte[] data = in.readBuffer();
                yield new ZnodeChange.SetData(path, data, in.readInt());
            }
            case OpCode.SET_ACL -> {
                var acl = in.readAcl();
                yield new ZnodeChange.SetAcl(path, acl, in.readInt());
            }
            default -> {
                byte[] data = in.readBuffer();
                var acl = in.readAcl();
                int flags = in.readInt();
                if (flags < 0 || flags >= MODES.length) {
                    throw new MalformedRecordException("create flags " + flags + " are invalid");
                }
                long ttlMs = opCode == OpCode.CREATE_TTL ? in.readLong() : 0;
                yield new ZnodeChange.Create(path, data, acl, MODES[flags], ttlMs);
            }
        };
    }

    /// Returns whether the connection must be closed instead of sending a response.
    static boolean closesConnection(WriteOutcome outcome) {
        return outcome.results().size() == 1
                && outcome.results().getFirst() instanceof ZnodeChangeResult.Failed failed
                && ZooKeeperErrorCode.closesConnection(failed.error());
    }

    ByteBuf encodeResponse(int xid, WriteOutcome outcome, ZooKeeperReplyEncoder replies) {
        if (type == OpCode.MULTI) {
            return replies.success(xid, outcome.zxid(), out -> encodeMulti(out, outcome.results()));
        }
        ZnodeChangeResult result = outcome.results().getFirst();
        return result instanceof ZnodeChangeResult.Failed failed
                ? replies.headerOnly(xid, outcome.zxid(), ZooKeeperErrorCode.of(failed.error()))
                : replies.success(xid, outcome.zxid(), out -> encodeResult(out, type, result));
    }

    private static void encodeResult(JuteWriter out, int opCode, ZnodeChangeResult result) {
        switch (result) {
            case ZnodeChangeResult.Created created -> {
                out.writeString(created.path());
                if (opCode != OpCode.CREATE) {
                    out.writeStat(created.node());
                }
            }
            case ZnodeChangeResult.Changed changed -> out.writeStat(changed.node());
            case ZnodeChangeResult.Deleted deleted -> {}
            case ZnodeChangeResult.Checked checked -> {}
            case ZnodeChangeResult.Failed failed -> {}
        }
    }

    /// After a failure, the changes before the failed one are reported as OK, and those after it as
    /// not attempted.
    private void encodeMulti(JuteWriter out, List<ZnodeChangeResult> results) {
        boolean failedBefore = false;
        boolean anyFailed = results.stream().anyMatch(ZnodeChangeResult.Failed.class::isInstance);
        for (int i = 0; i < results.size(); i++) {
            ZnodeChangeResult result = results.get(i);
            if (!anyFailed) {
                int opCode = opCodes.get(i);
                int responseOpCode =
                        opCode == OpCode.CREATE_TTL || opCode == OpCode.CREATE_CONTAINER
                                ? OpCode.CREATE_2
                                : opCode;
                out.writeInt(responseOpCode).writeBool(false).writeInt(0);
                encodeResult(out, opCode, result);
                continue;
            }
            CoordinationError error = ((ZnodeChangeResult.Failed) result).error();
            boolean isCause = error != CoordinationError.ROLLED_BACK;
            int code =
                    isCause
                            ? ZooKeeperErrorCode.of(error)
                            : failedBefore
                                    ? ZooKeeperErrorCode.RUNTIME_INCONSISTENCY
                                    : ZooKeeperErrorCode.OK;
            failedBefore |= isCause;
            out.writeInt(OpCode.ERROR).writeBool(false).writeInt(code).writeInt(code);
        }
        out.writeInt(-1).writeBool(true).writeInt(-1);
    }
}
