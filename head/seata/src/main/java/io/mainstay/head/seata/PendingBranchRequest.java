package io.mainstay.head.seata;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/// A branch that an application was asked to end, and has not yet. The node stops waiting and asks again later; the application is not told twice meanwhile, since Seata's client ends a branch in two
/// threads at once then and fails at it. On the connection's event loop only.
final class PendingBranchRequest {

    private final String key;
    private int attempt;
    private @Nullable Consumer<SeataBranchResponse> done;
    private byte @Nullable [] response;
    private @Nullable Future<?> timer;
    private boolean hasTimedOut;

    /// @param key names branch and operation
    PendingBranchRequest(String key) {
        this.key = key;
    }

    boolean hasKey(String other) {
        return key.equals(other);
    }

    /// Whoever asked before has heard that there is no answer in time.
    void awaitResponse(int callAttempt, Consumer<SeataBranchResponse> callback) {
        attempt = callAttempt;
        done = callback;
        deliverResponse();
    }

    /// @param newTimer tells that there is no answer in time, and is turned off by one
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

    /// Tells the try that there is no answer in time, if it waits. Returns whether that is the first time.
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
            // There may be thousands of them a second.
            pendingTimer.cancel(false);
            timer = null;
        }
        if (callback != null) {
            callback.accept(result);
        }
    }

    /// Whether nobody waits and the answer was told.
    boolean isComplete() {
        return done == null && response != null;
    }
}
