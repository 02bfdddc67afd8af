package io.mainstay.it.zookeeper.differential;

import org.apache.jute.BinaryInputArchive;
import org.apache.jute.Record;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.MultiResponse;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;
import org.apache.zookeeper.proto.Create2Response;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.ExistsResponse;
import org.apache.zookeeper.proto.GetACLResponse;
import org.apache.zookeeper.proto.GetAllChildrenNumberResponse;
import org.apache.zookeeper.proto.GetChildren2Response;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.GetEphemeralsResponse;
import org.apache.zookeeper.proto.SetACLResponse;
import org.apache.zookeeper.proto.SetDataResponse;
import org.apache.zookeeper.proto.SyncResponse;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/// Formats responses as text, replacing server-chosen numbers with stable names. A zxid is named
/// after the step that produced it, and a session after its client.
final class TranscriptFormatter {

    private final Map<Long, String> zxids = new HashMap<>(Map.of(0L, "0", -1L, "-1"));
    private final Map<Long, String> sessions = new HashMap<>(Map.of(0L, "-"));

    void zxid(long zxid, int step) {
        zxids.putIfAbsent(zxid, "z" + step);
    }

    void session(long id, String name) {
        sessions.put(id, name);
    }

    String event(ZooKeeperWireClient.Event received) {
        return "%d %s %s at %s"
                .formatted(
                        received.event().getType(),
                        received.event().getState(),
                        received.event().getPath(),
                        zxids.getOrDefault(received.zxid(), "?"));
    }

    static String request(int type, Record record) {
        if (record instanceof MultiOperationRecord multi) {
            List<String> parts = new ArrayList<>();
            for (Op op : multi) {
                parts.add(op.getType() + " " + op.toRequestRecord().toString().strip());
            }
            return type + " " + parts;
        }
        return type + " " + record.toString().strip();
    }

    String response(int type, byte[] body) throws IOException {
        ByteArrayInputStream bytes = new ByteArrayInputStream(body);
        String text = response(type, BinaryInputArchive.getArchive(bytes), body.length);
        return bytes.available() == 0 ? text : text + " and " + bytes.available() + " bytes";
    }

    private String response(int type, BinaryInputArchive in, int length) throws IOException {
        return switch (type) {
            case OpCode.create -> read(new CreateResponse(), in).getPath();
            case OpCode.create2, OpCode.createContainer, OpCode.createTTL -> {
                Create2Response created = read(new Create2Response(), in);
                yield created.getPath() + " " + stat(created.getStat());
            }
            case OpCode.exists -> stat(read(new ExistsResponse(), in).getStat());
            case OpCode.getData -> {
                GetDataResponse got = read(new GetDataResponse(), in);
                yield data(got.getData()) + " " + stat(got.getStat());
            }
            case OpCode.setData -> stat(read(new SetDataResponse(), in).getStat());
            case OpCode.setACL -> stat(read(new SetACLResponse(), in).getStat());
            case OpCode.getACL -> {
                GetACLResponse got = read(new GetACLResponse(), in);
                yield acl(got.getAcl()) + " " + stat(got.getStat());
            }
            case OpCode.getChildren -> sorted(read(new GetChildrenResponse(), in).getChildren());
            case OpCode.getChildren2 -> {
                GetChildren2Response got = read(new GetChildren2Response(), in);
                yield sorted(got.getChildren()) + " " + stat(got.getStat());
            }
            case OpCode.getEphemerals ->
                    sorted(read(new GetEphemeralsResponse(), in).getEphemerals());
            case OpCode.getAllChildrenNumber ->
                    Integer.toString(read(new GetAllChildrenNumberResponse(), in).getTotalNumber());
            case OpCode.sync -> read(new SyncResponse(), in).getPath();
            case OpCode.multi, OpCode.multiRead -> {
                List<String> results = new ArrayList<>();
                for (OpResult result : read(new MultiResponse(), in).getResultList()) {
                    results.add(result(result));
                }
                yield results.toString();
            }
            default -> {
                byte[] body = new byte[length];
                for (int i = 0; i < length; i++) {
                    body[i] = in.readByte("");
                }
                yield data(body);
            }
        };
    }

    private static <T extends Record> T read(T record, BinaryInputArchive in) throws IOException {
        record.deserialize(in, "");
        return record;
    }

    private String result(OpResult result) {
        return switch (result) {
            case OpResult.CreateResult created ->
                    created.getPath()
                            + (created.getStat() == null ? "" : " " + stat(created.getStat()));
            case OpResult.SetDataResult set -> stat(set.getStat());
            case OpResult.GetDataResult got -> data(got.getData()) + " " + stat(got.getStat());
            case OpResult.GetChildrenResult got -> sorted(got.getChildren());
            case OpResult.ErrorResult failed -> "error " + failed.getErr();
            default -> Integer.toString(result.getType());
        };
    }

    /// ZooKeeper expands the scheme `auth` to the client's identities in the order of a hash set.
    private static String acl(List<ACL> entries) {
        List<String> texts = entries.stream().map(entry -> entry.toString().strip()).toList();
        boolean isExpanded =
                entries.stream().allMatch(entry -> entry.getId().getScheme().equals("digest"));
        return isExpanded ? sorted(texts) : texts.toString();
    }

    private static String data(byte[] data) {
        return data == null ? "null" : "0x" + HexFormat.of().formatHex(data);
    }

    /// ZooKeeper lists names in the order of a hash set.
    private static String sorted(Collection<String> names) {
        return names.stream().sorted().toList().toString();
    }

    /// Omits `ctime` and `mtime`, which come from each server's clock.
    private String stat(Stat stat) {
        return "{c=%s m=%s p=%s v=%d cv=%d av=%d owner=%s length=%d children=%d}"
                .formatted(
                        zxids.getOrDefault(stat.getCzxid(), "?"),
                        zxids.getOrDefault(stat.getMzxid(), "?"),
                        zxids.getOrDefault(stat.getPzxid(), "?"),
                        stat.getVersion(),
                        stat.getCversion(),
                        stat.getAversion(),
                        sessions.getOrDefault(stat.getEphemeralOwner(), "?"),
                        stat.getDataLength(),
                        stat.getNumChildren());
    }
}
