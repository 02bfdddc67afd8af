package io.mainstay.it.system.load;

import io.mainstay.it.cluster.RedisProbe;
import io.mainstay.it.system.check.Anomaly;
import io.mainstay.it.system.check.DeliveryHistory;
import io.mainstay.it.system.check.Violation;
import io.mainstay.testkit.NodeProcess;

import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisException;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;

/// Pushes jobs to a Redis list, from which a worker takes them with `BRPOP`.
///
/// Redis has no acks, so each connection that breaks during a pop may take one job with it. If
/// the job was not sent yet, it returns to the list, and the worker may have taken later ones by then.
final class RedisJobLoad extends LoopingLoad {

    private static final String LIST = "redis-jobs";
    private static final int TIMEOUT_MS = 30_000;
    private static final int BLOCK_SECONDS = 5;

    private final DeliveryHistory history;
    private final AtomicInteger brokenPops = new AtomicInteger();
    private final AtomicInteger failedPops = new AtomicInteger();
    private final List<Violation> lateJobs = new ArrayList<>();
    private volatile int lastPushed;

    RedisJobLoad(LoadContext context) {
        super(context);
        history = new DeliveryHistory(LIST, List.of(LIST), this::onViolation);
        onMark(history::mark);
        repeat("pushes", RedisJobLoad::connect, this::push);
        consume("pops", RedisJobLoad::connect, this::pop);
    }

    private void onViolation(Violation violation) {
        if (violation.anomaly() == Anomaly.ORDER) {
            lateJobs.add(violation);
        } else {
            context.report(violation);
        }
    }

    private static Jedis connect(NodeProcess node) {
        return new Jedis(
                RedisProbe.addressOf(node),
                DefaultJedisClientConfig.builder()
                        .timeoutMillis(TIMEOUT_MS)
                        .blockingSocketTimeoutMillis(TIMEOUT_MS)
                        .build());
    }

    private void push(Jedis client) {
        int number = history.begin();
        client.lpush(LIST, Integer.toString(number));
        history.acknowledge(number);
        lastPushed = number;
    }

    private void pop(Jedis client) throws TimeoutException {
        List<String> job;
        try {
            job = client.brpop(BLOCK_SECONDS, LIST);
        } catch (JedisException e) {
            (e instanceof JedisConnectionException ? brokenPops : failedPops).incrementAndGet();
            throw e;
        }
        if (job == null) {
            throw new TimeoutException("No job");
        }
        history.onArrival(LIST, Integer.parseInt(job.getLast()), false);
    }

    @Override
    public void verify() {
        context.drain(() -> !history.missingAt(LIST).contains(lastPushed));
        List<Integer> missing = history.missingAt(LIST);
        int unexplained = missing.size() - brokenPops.get();
        if (unexplained > 0) {
            context.report(
                    new Violation(
                            LIST,
                            Anomaly.LOSS,
                            unexplained <= failedPops.get() ? "failed-pop" : "acknowledged",
                            "%s are missing after %s broken and %s failed pops"
                                    .formatted(missing, brokenPops, failedPops)));
        }
        history.checkAtMostOnce(LIST);
        history.checkOrder(LIST);
        if (missing.size() + lateJobs.size() > brokenPops.get() + failedPops.get()) {
            lateJobs.forEach(context::report);
        }
    }
}
