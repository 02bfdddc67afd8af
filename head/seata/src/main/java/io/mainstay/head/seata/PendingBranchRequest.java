package io.mainstay.head.seata;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// A branch commit or rollback that was sent to an application and has not completed yet.
///
/// After a timeout, the retry waits for this request instead of sending another. Otherwise Seata's
/// client would process the branch on two threads at once, and fail. Confined to the connection's
/// event loop.
final class PendingBranchRequest {

    private final String key;
    private int attempt;
    private @Nullable Consumer<SeataBranchResponse> done;
    private byte @Nullable [] response;
    private @Nullable Future<?> timer;
    private boolean hasTimedOut;

    /// @param key identifies the branch and the operation
    PendingBranchRequest(String key) {
        this.key = key;
    }

    boolean hasKey(String other) {
        return key.equals(other);
    }

    /// Attaches a new attempt. Any earlier attempt has already timed out.
    void awaitResponse(int callAttempt, Consumer<SeataBranchResponse> callback) {
        attempt = callAttempt;
        done = callback;
        deliverResponse();
    }

    /// @param newTimer reports the timeout; cancelled when the response arrives
    void setTimer(Future<?> newTimer) {
        timer = newTimer;
    }

    void onResponse(byte[] body) {
        response = body;
        deliverResponse();
    }

    private void deliverResponse() {
        byte[] body = response;
        if (body != null) {
            complete(SeataBranchResponse.read(ByteBuffer.wrap(body)));
        }
    }

    /// Times out the attempt if it is still waiting. Returns whether this is the request's first
    /// timeout.
    boolean onTimeout(int callAttempt) {
        boolean isFirst = !hasTimedOut;
        if (attempt == callAttempt) {
            hasTimedOut = true;
            complete(SeataBranchResponse.none("timed out waiting for the response"));
        }
        return isFirst && hasTimedOut;
    }

    void complete(SeataBranchResponse result) {
        Consumer<SeataBranchResponse> callback = done;
        done = null;
        Future<?> pendingTimer = timer;
        if (pendingTimer != null) {
            // Cancel the timer, because thousands may be created per second.
            pendingTimer.cancel(false);
            timer = null;
        }
        if (callback != null) {
            callback.accept(result);
        }
    }

    /// Whether the response has been delivered and no attempt is waiting.
    boolean isComplete() {
        return done == null && response != null;
    }
}
