package io.mainstay.it.cluster;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.testkit.NodeProcess;

import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;

import java.util.Collections;
import java.util.List;

/// A Jedis connection that never repeats a command, with the replies that `CheckedClients` expects.
/// It stays broken after a failure, because a new connection would lack its watches.
public final class RedisProbe implements AutoCloseable {
    private static final int TIMEOUT_MS = 30_000;

    private final HostAndPort address;
    private Connection connection;
    private boolean isBroken;

    RedisProbe(HostAndPort address) {
        this.address = address;
    }

    public static HostAndPort addressOf(NodeProcess node) {
        return new HostAndPort(node.address(), node.redisPort());
    }

    public static Object call(NodeProcess node, String command) {
        return call(addressOf(node), command);
    }

    static Object call(HostAndPort address, String command) {
        try (RedisProbe probe = new RedisProbe(address)) {
            return probe.pipeline(List.of(List.of(command.split(" ")))).getFirst();
        }
    }

    boolean isBroken() {
        return isBroken;
    }

    List<Object> pipeline(List<List<String>> commands) {
        try {
            if (!isBroken) {
                if (connection == null) {
                    connection =
                            new Connection(
                                    address,
                                    DefaultJedisClientConfig.builder()
                                            .timeoutMillis(TIMEOUT_MS)
                                            .build());
                }
                for (List<String> command : commands) {
                    connection.sendCommand(
                            () -> Bytes.latin1(command.getFirst()),
                            command.stream().skip(1).toArray(String[]::new));
                }
                return connection.getMany(commands.size()).stream().map(RedisProbe::plain).toList();
            }
        } catch (JedisException _) {
            isBroken = true;
        }
        return Collections.nCopies(commands.size(), "-UNKNOWN the connection has failed");
    }

    private static Object plain(Object reply) {
        return switch (reply) {
            case byte[] bytes -> Bytes.latin1(bytes);
            case JedisDataException error -> "-" + error.getMessage();
            case List<?> items -> items.stream().map(RedisProbe::plain).toList();
            case null, default -> reply;
        };
    }

    @Override
    public void close() {
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (JedisException _) {
            // The socket is closed although its last flush has failed.
        }
    }
}
