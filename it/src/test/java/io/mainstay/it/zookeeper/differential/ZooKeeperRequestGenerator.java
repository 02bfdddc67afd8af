package io.mainstay.it.zookeeper.differential;

import org.apache.jute.Record;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.MultiOperationRecord;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooDefs.OpCode;
import org.apache.zookeeper.ZooDefs.Perms;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.AddWatchRequest;
import org.apache.zookeeper.proto.CheckWatchesRequest;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.ExistsRequest;
import org.apache.zookeeper.proto.GetACLRequest;
import org.apache.zookeeper.proto.GetAllChildrenNumberRequest;
import org.apache.zookeeper.proto.GetChildren2Request;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.GetEphemeralsRequest;
import org.apache.zookeeper.proto.RemoveWatchesRequest;
import org.apache.zookeeper.proto.SetACLRequest;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SyncRequest;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;

import java.io.IOException;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Generates random requests. Most have an effect, and some are invalid.
final class ZooKeeperRequestGenerator {

    private static final String[] NAMES = {"", "/a", "/a/b", "/a/b/c", "/a/d", "/e", "/e/f", "/g"};
    private static final String[] INVALID_PATHS = {
        "x", "//", "/a/", "/a//b", "/./a", "/a/..", "/\u0001"
    };
    private static final String[] SUBTREE = {"/m", "/m/n", "/m/n/o"};
    private static final int MAX_LEARNT = 8;
    private static final long TTL_MS = 10_000_000;

    private final Random random;
    private final String root;
    private final List<String> learnt = new ArrayList<>();

    /// The number of znodes of [#SUBTREE] that exist.
    private int subtreeDepth;

    /// @param root the parent of all znodes that are created
    ZooKeeperRequestGenerator(Random random, String root) {
        this.random = random;
        this.root = root;
    }

    record Request(int type, Record record) {}

    static boolean isWrite(int type) {
        return switch (type) {
            case OpCode.create,
                    OpCode.create2,
                    OpCode.createContainer,
                    OpCode.createTTL,
                    OpCode.delete,
                    OpCode.setData,
                    OpCode.setACL,
                    OpCode.multi ->
                    true;
            default -> false;
        };
    }

    /// Returns the request that creates the root.
    Record root() {
        return new CreateRequest(root, new byte[0], Ids.OPEN_ACL_UNSAFE, 0);
    }

    /// Remembers the names that the server generated.
    void learn(int type, byte[] response) throws IOException {
        if (type == OpCode.create || type == OpCode.create2) {
            CreateResponse created = new CreateResponse();
            created.deserialize(ZooKeeperWireClient.archive(response), "");
            if (created.getPath().matches(".*\\d{10}")) {
                learnt.add(created.getPath());
                if (learnt.size() > MAX_LEARNT) {
                    learnt.remove(0);
                }
            }
        }
    }

    private String path() {
        int choice = random.nextInt(50);
        if (choice == 0) {
            return INVALID_PATHS[random.nextInt(INVALID_PATHS.length)];
        }
        return choice < 12 && !learnt.isEmpty()
                ? learnt.get(random.nextInt(learnt.size()))
                : root + NAMES[random.nextInt(NAMES.length)];
    }

    /// Returns up to two valid paths.
    List<String> somePaths() {
        List<String> paths = new ArrayList<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            paths.add(root + NAMES[random.nextInt(NAMES.length)]);
        }
        return paths;
    }

    private byte[] data() {
        int length = random.nextInt(6) - 1;
        if (length < 0) {
            return null;
        }
        byte[] data = new byte[length];
        random.nextBytes(data);
        return data;
    }

    private int version() {
        return random.nextInt(3) > 0 ? -1 : random.nextInt(3);
    }

    private List<ACL> acl() {
        try {
            String bob = DigestAuthenticationProvider.generateDigest("ben:b");
            return switch (random.nextInt(24)) {
                case 0 -> List.of();
                case 1 -> List.of(new ACL(Perms.ALL, new Id("none", "x")));
                case 2 -> List.of(new ACL(Perms.ALL, new Id("digest", "x")));
                case 3 -> List.of(new ACL(Perms.ALL, new Id("world", "x")));
                case 4 -> List.of(new ACL(Perms.ALL, new Id("ip", "300.1.1.1")));
                case 5 -> List.of(new ACL(Perms.ALL, new Id("ip", "127.0.0.0/8")));
                case 6, 7 -> Ids.CREATOR_ALL_ACL;
                case 8, 9 ->
                        List.of(
                                new ACL(Perms.READ, Ids.ANYONE_ID_UNSAFE),
                                new ACL(Perms.ALL, new Id("digest", bob)));
                case 10 -> List.of(new ACL(Perms.ALL & ~Perms.READ, Ids.ANYONE_ID_UNSAFE));
                default -> Ids.OPEN_ACL_UNSAFE;
            };
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    Request next() {
        int choice = random.nextInt(100);
        if (choice < 28) {
            return create();
        }
        if (choice < 38) {
            return new Request(OpCode.delete, new DeleteRequest(path(), version()));
        }
        if (choice < 50) {
            return new Request(OpCode.setData, new SetDataRequest(path(), data(), version()));
        }
        if (choice < 55) {
            return new Request(OpCode.setACL, new SetACLRequest(path(), acl(), version()));
        }
        return choice < 63 ? multi() : choice < 90 ? read() : watch();
    }

    private Request create() {
        boolean numbered = random.nextInt(3) == 0;
        String path = path() + (numbered ? "/n-" : "");
        return switch (random.nextInt(10)) {
            case 0 ->
                    new Request(OpCode.createContainer, new CreateRequest(path, data(), acl(), 4));
            case 1 ->
                    new Request(
                            OpCode.createTTL,
                            new CreateTTLRequest(
                                    path,
                                    data(),
                                    acl(),
                                    numbered ? 6 : 5,
                                    random.nextInt(8) == 0 ? -1 : TTL_MS));
            default ->
                    new Request(
                            random.nextBoolean() ? OpCode.create : OpCode.create2,
                            new CreateRequest(
                                    path,
                                    data(),
                                    acl(),
                                    (numbered ? 2 : 0) + (random.nextInt(3) == 0 ? 1 : 0)));
        };
    }

    private Request read() {
        boolean watch = random.nextBoolean();
        return switch (random.nextInt(10)) {
            case 0, 1 -> new Request(OpCode.exists, new ExistsRequest(path(), watch));
            case 2, 3 -> new Request(OpCode.getData, new GetDataRequest(path(), watch));
            case 4 -> new Request(OpCode.getChildren, new GetChildrenRequest(path(), watch));
            case 5 -> new Request(OpCode.getChildren2, new GetChildren2Request(path(), watch));
            case 6 -> new Request(OpCode.getACL, new GetACLRequest(path()));
            case 7 -> new Request(OpCode.getEphemerals, new GetEphemeralsRequest(root));
            case 8 ->
                    new Request(
                            OpCode.getAllChildrenNumber, new GetAllChildrenNumberRequest(path()));
            default ->
                    random.nextInt(4) == 0
                            ? new Request(OpCode.sync, new SyncRequest(path()))
                            : new Request(
                                    OpCode.multiRead,
                                    new MultiOperationRecord(
                                            List.of(Op.getData(path()), Op.getChildren(path()))));
        };
    }

    private Request watch() {
        return switch (random.nextInt(6)) {
            case 0 ->
                    new Request(
                            OpCode.checkWatches,
                            new CheckWatchesRequest(path(), 1 + random.nextInt(5)));
            case 1 ->
                    new Request(
                            OpCode.removeWatches,
                            new RemoveWatchesRequest(path(), 1 + random.nextInt(5)));
            default -> new Request(OpCode.addWatch, new AddWatchRequest(path(), random.nextInt(2)));
        };
    }

    /// Returns a request that sets a watch on the subtree of [#subtreeMulti].
    Request subtreeWatch() {
        String path = root + SUBTREE[random.nextInt(SUBTREE.length)];
        return switch (random.nextInt(5)) {
            case 0 -> new Request(OpCode.addWatch, new AddWatchRequest(path, random.nextInt(2)));
            case 1 -> new Request(OpCode.exists, new ExistsRequest(path, true));
            default -> new Request(OpCode.getChildren, new GetChildrenRequest(path, true));
        };
    }

    /// Returns a valid multi that creates, changes and deletes a chain of znodes, often one of them
    /// several times. Most of the multis of [#next] fail, and so fire no watch.
    Request subtreeMulti() {
        List<Op> parts = new ArrayList<>();
        for (int i = random.nextInt(6); i >= 0; i--) {
            int choice = random.nextInt(5);
            if (subtreeDepth == 0 || (choice < 2 && subtreeDepth < SUBTREE.length)) {
                int perms = random.nextInt(4) == 0 ? Perms.ALL & ~Perms.READ : Perms.ALL;
                parts.add(
                        Op.create(
                                root + SUBTREE[subtreeDepth++],
                                data(),
                                List.of(new ACL(perms, Ids.ANYONE_ID_UNSAFE)),
                                CreateMode.PERSISTENT));
            } else if (choice < 4) {
                parts.add(Op.delete(root + SUBTREE[--subtreeDepth], -1));
            } else {
                parts.add(Op.setData(root + SUBTREE[random.nextInt(subtreeDepth)], data(), -1));
            }
        }
        return new Request(OpCode.multi, new MultiOperationRecord(parts));
    }

    private Request multi() {
        List<Op> parts = new ArrayList<>();
        for (int i = random.nextInt(4); i >= 0; i--) {
            String path = path();
            parts.add(
                    switch (random.nextInt(5)) {
                        case 0, 1 ->
                                Op.create(
                                        path,
                                        data(),
                                        acl(),
                                        random.nextInt(4) == 0
                                                ? CreateMode.EPHEMERAL
                                                : CreateMode.PERSISTENT);
                        case 2 -> Op.delete(path, version());
                        case 3 -> Op.setData(path, data(), version());
                        default -> Op.check(path, version());
                    });
        }
        return new Request(OpCode.multi, new MultiOperationRecord(parts));
    }
}
