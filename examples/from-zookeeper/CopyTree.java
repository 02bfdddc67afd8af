import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Stat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Copies the persistent znodes of Mainstay to an empty ZooKeeper, with their data, ACLs, versions
 * and sequence counters. It needs only Java 11 and ZooKeeper's libraries.
 */
public class CopyTree {

    private static final Set<String> RESERVED = Set.of("/zookeeper", "/mainstay");
    private static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;
    private static final byte[] EMPTY = {};

    /** Well below ZooKeeper's default jute.maxbuffer. */
    private static final int BATCH_BYTES = 200_000;

    public static void main(String[] args) throws Exception {
        if (args.length != 2) {
            System.err.println("Usage: SOURCE_HOST:PORT TARGET_HOST:PORT");
            System.exit(2);
        }
        try (var source = new ZooKeeper(args[0], 30_000, event -> {});
                var target = new ZooKeeper(args[1], 30_000, event -> {})) {
            String login = System.getenv("SOURCE_AUTH");
            if (login != null) {
                source.addAuthInfo("digest", login.getBytes(StandardCharsets.UTF_8));
            }
            if (!RESERVED.containsAll(children(target, "/"))) {
                throw new IllegalStateException("The target is not empty");
            }
            System.out.println("Copied " + (copy(source, target, "/") - 1) + " znodes");
        }
    }

    private static long copy(ZooKeeper source, ZooKeeper target, String path) throws Exception {
        Stat stat = new Stat();
        byte[] data = source.getData(path, false, stat);
        if (stat.getEphemeralOwner() != 0) {
            return 0;
        }
        List<ACL> acl = source.getACL(path, null);
        for (ACL entry : acl) {
            if (entry.getId().getScheme().equals("digest")
                    && entry.getId().getId().endsWith(":x")) {
                throw new IllegalStateException(
                        "The ACL of " + path + " is masked: set SOURCE_AUTH to a super user");
            }
        }
        if (!path.equals("/")) {
            target.create(path, data, OPEN, CreateMode.PERSISTENT);
        }
        if (stat.getVersion() > 0) {
            repeat(target, stat.getVersion() - 1, List.of(Op.setData(path, EMPTY, -1)));
            target.setData(path, data, -1);
        }
        long copied = 1;
        for (String child : children(source, path)) {
            if (!RESERVED.contains(child)) {
                copied += copy(source, target, child);
            }
        }
        // Otherwise new sequential znodes would sort before the copied ones, or collide with them.
        String filler = child(path, UUID.randomUUID().toString());
        repeat(
                target,
                sequence(stat) - sequence(target.exists(path, false)),
                List.of(
                        Op.create(filler, EMPTY, OPEN, CreateMode.PERSISTENT),
                        Op.delete(filler, -1)));
        // Last, because the ACL may exclude this program.
        if (!acl.equals(OPEN)) {
            target.setACL(path, acl, -1);
        }
        return copied;
    }

    /** The number of children that were ever created. */
    private static long sequence(Stat stat) {
        return Integer.toUnsignedLong(stat.getCversion() + stat.getNumChildren()) / 2;
    }

    private static void repeat(ZooKeeper target, long times, List<Op> step) throws Exception {
        int stepBytes = step.size() * (100 + 3 * step.get(0).getPath().length());
        List<Op> batch = new ArrayList<>();
        for (long done = 1; done <= times; done++) {
            batch.addAll(step);
            if (done == times || done % (1 + BATCH_BYTES / stepBytes) == 0) {
                target.multi(batch);
                batch.clear();
            }
        }
    }

    private static List<String> children(ZooKeeper server, String path) throws Exception {
        List<String> paths = new ArrayList<>();
        for (String name : server.getChildren(path, false)) {
            paths.add(child(path, name));
        }
        return paths;
    }

    private static String child(String parent, String name) {
        return parent.equals("/") ? "/" + name : parent + "/" + name;
    }
}
