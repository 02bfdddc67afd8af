package io.mainstay.bench.everyday;

import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisPooled;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// `SET` and `GET` with Jedis.
final class KeyWorkload implements Workload, VersionedValues.Store {
    private final List<JedisPooled> clients = new ArrayList<>();
    private final VersionedValues values;

    KeyWorkload(List<Integer> ports) throws Exception {
        var config = DefaultJedisClientConfig.builder().timeoutMillis(TIMEOUT_MS).build();
        for (int port : ports) {
            clients.add(new JedisPooled(new HostAndPort(HOST, port), config));
        }
        values = new VersionedValues(this);
    }

    @Override
    public List<Operation> operations() {
        return List.of(
                new Operation("key set", 60, values::write),
                new Operation("key get", 240, values::read));
    }

    @Override
    public void write(int client, String key, byte[] value) {
        clients.get(client).set(key.getBytes(StandardCharsets.UTF_8), value);
    }

    @Override
    public byte[] read(int client, String key) {
        return clients.get(client).get(key.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void verify() throws Exception {
        VersionedValues.forEachKey(values::read);
    }

    @Override
    public void close() {
        clients.forEach(JedisPooled::close);
    }
}
