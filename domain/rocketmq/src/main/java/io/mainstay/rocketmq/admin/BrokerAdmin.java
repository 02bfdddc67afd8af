package io.mainstay.rocketmq.admin;

import io.mainstay.common.NodeServices;
import io.mainstay.common.memory.HeapLimit;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.platform.Platform;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.broker.Broker;
import io.mainstay.rocketmq.broker.BrokerSession;
import io.mainstay.rocketmq.pop.PopConsumers;
import io.mainstay.topics.api.HeldRecords;
import io.mainstay.topics.namespace.TopicNamespaces;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/// Runs administrative requests, each on a virtual thread. Thread-safe.
public final class BrokerAdmin {

    private static final Logger LOG = LoggerFactory.getLogger(BrokerAdmin.class);

    private static final int MAX_RUNNING = HeapLimit.ROCKETMQ_ADMIN_REQUESTS.intValue();

    private static final int MAX_PENDING_PER_USER = 64;
    private static final long TIMEOUT_SECONDS = 30;

    private final Broker broker;
    private final HeldRecords held;
    private final PopConsumers pops;
    private final QueueTruncator truncator;
    private final Platform platform;
    private final Semaphore running = new Semaphore(MAX_RUNNING, true);
    private final Map<String, UserShare> shares = new ConcurrentHashMap<>();

    /// Keeps one user's searches from taking all threads.
    private record UserShare(Semaphore running, int pending) {
        UserShare plus(int requests) {
            return new UserShare(running, pending + requests);
        }
    }

    public BrokerAdmin(Broker broker, NodeServices services, Platform platform) {
        this.broker = broker;
        this.held = services.get(HeldRecords.class);
        this.pops = services.get(PopConsumers.class);
        this.truncator =
                new QueueTruncator(
                        services.get(PeerRpc.class), services.get(TopicNamespaces.class));
        this.platform = platform;
    }

    /// @param work may block
    /// @return fails only with a [BrokerException]
    public <T> CompletableFuture<T> run(BrokerSession session, Function<AdminSession, T> work) {
        String user = session.permissions().user().name();
        UserShare share =
                shares.merge(
                        user,
                        new UserShare(new Semaphore(MAX_RUNNING / 2, true), 1),
                        (old, _) -> old.plus(1));
        CompletableFuture<T> result = new CompletableFuture<>();
        if (share.pending > MAX_PENDING_PER_USER) {
            result.completeExceptionally(busy());
        } else {
            AdminSession admin =
                    new AdminSession(broker, session, held, pops, truncator, platform.clock());
            Supplier<T> limited =
                    () ->
                            withPermit(
                                    share.running,
                                    () -> withPermit(running, () -> work.apply(admin)));
            platform.threads()
                    .startVirtual("mainstay-rocketmq-admin", () -> execute(limited, result));
        }
        // A copy, so that cancelling it does not skip the release.
        return result.whenComplete((_, _) -> release(user)).copy();
    }

    private void release(String user) {
        shares.computeIfPresent(user, (_, share) -> share.pending == 1 ? null : share.plus(-1));
    }

    private static BrokerException busy() {
        return BrokerException.unavailable("Too many administrative requests are in progress");
    }

    private static <T> T withPermit(Semaphore permits, Supplier<T> work) {
        try {
            if (!permits.tryAcquire(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                throw busy();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw busy();
        }
        try {
            return work.get();
        } finally {
            permits.release();
        }
    }

    private static <T> void execute(Supplier<T> work, CompletableFuture<T> result) {
        try {
            result.complete(work.get());
        } catch (BrokerException e) {
            result.completeExceptionally(e);
        } catch (RuntimeException e) {
            LOG.error("Administrative RocketMQ request failed", e);
            result.completeExceptionally(
                    new BrokerException(
                            BrokerException.Reason.UNKNOWN,
                            "The request failed; see the node's log"));
        }
    }

    /// Waits for a result, within [#run].
    ///
    /// @throws BrokerException if the future fails or times out
    public static <T> T await(CompletableFuture<T> future) {
        try {
            return future.copy().orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            Throwable cause = Objects.requireNonNullElse(e.getCause(), e);
            throw cause instanceof BrokerException known
                    ? known
                    : new BrokerException(
                            BrokerException.Reason.UNKNOWN,
                            Objects.requireNonNullElse(
                                    cause.getMessage(), "The request timed out"));
        }
    }
}
