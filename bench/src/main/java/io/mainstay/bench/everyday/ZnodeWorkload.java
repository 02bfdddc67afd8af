package io.mainstay.bench.everyday;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

import java.util.ArrayList;
import java.util.List;

/// `setData` and `getData` with ZooKeeper's client.
final class ZnodeWorkload implements Workload, VersionedValues.Store {
    private static final int ANY_VERSION = -1;

    private final List<ZooKeeper> sessions = new ArrayList<>();
    private final VersionedValues values;

    ZnodeWorkload(List<Integer> ports) throws Exception {
        for (int port : ports) {
            sessions.add(new ZooKeeper(HOST + ":" + port, TIMEOUT_MS, _ -> {}));
        }
        VersionedValues.forEachKey(this::create);
        values = new VersionedValues(this);
    }

    private void create(int client, int sequence) throws Exception {
        String path = VersionedValues.key(client, sequence);
        sessions.get(client)
                .create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    @Override
    public List<Operation> operations() {
        return List.of(
                new Operation("znode set", 15, values::write),
                new Operation("znode get", 60, values::read));
    }

    @Override
    public void write(int client, String key, byte[] value) throws Exception {
        sessions.get(client).setData(key, value, ANY_VERSION);
    }

    @Override
    public byte[] read(int client, String key) throws Exception {
        return sessions.get(client).getData(key, false, null);
    }

    @Override
    public void verify() throws Exception {
        VersionedValues.forEachKey(values::read);
    }

    @Override
    public void close() throws InterruptedException {
        for (ZooKeeper session : sessions) {
            session.close();
        }
    }
}
