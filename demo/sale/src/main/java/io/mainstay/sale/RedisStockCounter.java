package io.mainstay.sale;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.stereotype.Component;

import redis.clients.jedis.ConnectionPoolConfig;
import redis.clients.jedis.JedisPooled;

import java.net.URI;
import java.util.List;

/// Keeps the stock in Redis keys, which only Lua scripts change. A set of the orders that hold an
/// item makes both scripts safe to repeat.
@Component
@ConditionalOnProperty(name = "spring.application.name", havingValue = "order")
@ConditionalOnProperty(name = "sale.stock", havingValue = "redis")
class RedisStockCounter implements StockCounter, AutoCloseable {

    private static final String TAKE =
            """
            if redis.call('SISMEMBER', KEYS[2], ARGV[1]) == 1 then return 1 end
            if tonumber(redis.call('GET', KEYS[1])) <= 0 then return 0 end
            redis.call('DECR', KEYS[1])
            return redis.call('SADD', KEYS[2], ARGV[1])
            """;

    private static final String GIVE_BACK =
            "return redis.call('INCRBY', KEYS[1], redis.call('SREM', KEYS[2], ARGV[1]))";

    private static final int TIMEOUT_MS = 10_000;

    private final JedisPooled redis;
    private final List<String> keys;

    RedisStockCounter(Terms terms, @Value("${sale.redis}") URI address) {
        ConnectionPoolConfig pool = new ConnectionPoolConfig();
        pool.setTestOnBorrow(true);
        this.redis = new JedisPooled(pool, address, TIMEOUT_MS);
        this.keys = List.of(terms.counter(), terms.counter() + ".orders");
        redis.setnx(terms.counter(), String.valueOf(terms.amount()));
    }

    @Override
    public boolean take(String order) {
        return redis.eval(TAKE, keys, List.of(order)).equals(1L);
    }

    @Override
    public void giveBack(String order) {
        redis.eval(GIVE_BACK, keys, List.of(order));
    }

    @Override
    public void close() {
        redis.close();
    }
}
