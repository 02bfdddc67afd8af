package io.mainstay.bench.sweep;

import static java.nio.charset.StandardCharsets.UTF_8;

import redis.clients.jedis.Connection;
import redis.clients.jedis.Jedis;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.IntFunction;

/// Redis commands. Small ones are sent in pipelines, so that their own work counts beside the wake-ups.
final class RedisCases {

    private static final int PIPELINE = 50;

    /// `#` stands for a counter, and `@` for a number below 10,000.
    private static final String SMALL =
            """
            GET key:@
            SET key:@ value-#
            SET expiring:@ value EX 600
            INCR counter:@
            MGET key:@ key:1@ key:2@ key:3@ key:4@
            MSET a:@ # b:@ # c:@ #
            EXISTS key:@
            EXPIRE key:@ 6000
            GETRANGE large @ 10000
            SETBIT bits @ 1
            BITFIELD fields INCRBY u8 @ 1
            HGET hash field-@
            HSET hash field-@ #
            HINCRBY counters field-@ 1
            HGETALL small-hash
            RPUSH queue job-# | LPOP queue
            LMOVE ring ring LEFT RIGHT
            LINDEX list @
            SISMEMBER set-a member-@
            SADD set-c member-# | SREM set-c member-#
            ZADD scores # member-@
            ZRANK sorted member-@
            ZRANGE sorted 5000 5009 WITHSCORES
            XADD events MAXLEN ~ 1000 * field #
            PFADD visitors visitor-#
            PFADD few-visitors visitor-7
            PFCOUNT counted
            GEODIST places place-1 place-@
            PUBLISH channel message-#
            MULTI | INCR a | INCR b | EXEC
            EVAL return(redis.call('INCR',KEYS[1])) 1 scripted:@
            """;

    private static final String LARGE =
            """
            GET key:1
            SET key:1 value-#
            GET large
            BITCOUNT bitmap
            BITPOS zeros 1
            BITOP AND combined large large
            KEYS key:99*
            SCAN 0 MATCH nothing* COUNT 1000
            HGETALL hash
            LRANGE list 0 -1
            LPOS list item-9999
            SMEMBERS set-a
            SINTER set-a set-b
            SINTERCARD 2 set-a set-b
            SUNIONSTORE united set-a set-b
            SDIFF set-a set-b
            ZRANGE sorted 0 -1 WITHSCORES
            ZRANGEBYSCORE sorted 1000 2000
            ZUNIONSTORE summed 2 sorted sorted
            SORT numbers LIMIT 0 10
            XRANGE stream - + COUNT 1000
            PFCOUNT counted visitors
            PFMERGE merged counted visitors
            GEOSEARCH places FROMLONLAT 13.4 52.5 BYRADIUS 30 km ASC
            EVAL local~n=0~for~i=1,100000~do~n=n+i%7~end~return~n 0
            EVAL local~t={}~for~i=1,1000~do~t[i]=redis.call('HGET','hash','field-'..i)~end~return~#t 0
            EVAL local~t={}~for~i=1,1000~do~t[i]={id=i,name='n'..i}~end~return~#cjson.decode(cjson.encode(t)) 0
            """;

    private final Connection connection;
    private long counter;

    private RedisCases(Connection connection) {
        this.connection = connection;
    }

    static void addTo(SweepCases cases) {
        Jedis client = cases.own(new Jedis("127.0.0.1", cases.port, 60_000));
        RedisCases redis = new RedisCases(client.getConnection());
        redis.store(client);
        SMALL.lines()
                .forEach(
                        line ->
                                cases.add(
                                        PIPELINE + " x " + line, () -> redis.run(line, PIPELINE)));
        LARGE.lines().forEach(line -> cases.add(line.replace('~', ' '), () -> redis.run(line, 1)));
        byte[] value = SweepCases.payload(200_000);
        cases.addAction("SET of 200 KB", () -> client.set("replaced".getBytes(UTF_8), value));
    }

    private void store(Jedis client) {
        client.set("large".getBytes(UTF_8), SweepCases.payload(200_000));
        client.set("bitmap".getBytes(UTF_8), SweepCases.payload(8_000_000));
        client.setbit("zeros", 63_999_999, true);
        Random random = new Random(1);
        repeat(100_000, i -> "SET key:%d value-%d".formatted(i, i));
        repeat(20, i -> "HSET small-hash field-%d value".formatted(i));
        repeat(10_000, i -> "HSET hash field-%d value-%d".formatted(i, i));
        repeat(10_000, i -> "RPUSH list item-" + i);
        repeat(100, i -> "RPUSH ring item-" + i);
        repeat(10_000, _ -> "RPUSH numbers " + random.nextInt(1_000_000));
        repeat(10_000, i -> "SADD set-a member-" + i);
        repeat(10_000, i -> "SADD set-b member-" + 2 * i);
        repeat(10_000, i -> "ZADD sorted %d member-%d".formatted(i, i));
        repeat(10_000, i -> "XADD stream %d-1 field value-%d".formatted(i + 1, i));
        repeat(50_000, i -> "PFADD counted visitor-" + i);
        repeat(100, i -> "PFADD few-visitors visitor-" + i);
        repeat(
                10_000,
                i ->
                        "GEOADD places %s %s place-%d"
                                .formatted(
                                        random.nextDouble(12, 15), random.nextDouble(51, 54), i));
    }

    private void repeat(int count, IntFunction<String> command) {
        for (int from = 0; from < count; from += 1_000) {
            int batch = Math.min(1_000, count - from);
            for (int i = 0; i < batch; i++) {
                send(command.apply(from + i));
            }
            receive(batch);
        }
    }

    /// Returns the number of elements in the replies.
    private long run(String line, int times) {
        List<String> commands = new ArrayList<>();
        for (int i = 0; i < times; i++) {
            counter++;
            String filled =
                    line.contains("EVAL local")
                            ? line
                            : line.replace("#", "" + counter)
                                    .replace("@", "" + counter * 7_919 % 10_000);
            commands.addAll(Arrays.asList(filled.split(" \\| ", -1)));
        }
        commands.forEach(this::send);
        return receive(commands.size());
    }

    /// A `~` within an argument stands for a space.
    private void send(String command) {
        String[] words = command.split(" ", -1);
        byte[] name = words[0].getBytes(UTF_8);
        connection.sendCommand(
                () -> name,
                Arrays.stream(words)
                        .skip(1)
                        .map(word -> word.length() == 1 ? word : word.replace('~', ' '))
                        .toArray(String[]::new));
    }

    private long receive(int count) {
        long elements = 0;
        for (Object reply : connection.getMany(count)) {
            if (reply instanceof RuntimeException error) {
                throw error;
            }
            elements += reply instanceof List<?> list ? list.size() : 1;
        }
        return elements;
    }
}
