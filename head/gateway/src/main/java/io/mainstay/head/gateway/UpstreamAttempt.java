package io.mainstay.head.gateway;

import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.mainstay.head.gateway.upstream.BackendInstance;
import io.mainstay.head.gateway.upstream.UpstreamChannel;
import io.mainstay.head.gateway.upstream.UpstreamFailure;
import io.mainstay.head.gateway.upstream.UpstreamFailure.Cause;
import io.mainstay.head.gateway.upstream.UpstreamListener;
import io.netty.buffer.ByteBuf;
import io.netty.util.concurrent.ScheduledFuture;

import org.jspecify.annotations.Nullable;

/// One attempt of an [UpstreamDispatcher] to get a response from one instance. Events that arrive
/// after the attempt has ended are dropped.
final class UpstreamAttempt implements UpstreamListener {

    private final BackendInstance backend;
    private final UpstreamDispatcher dispatcher;
    private final RequestBodyBuffer body;
    private final UpstreamDispatcher.ResponseHandler handler;
    private @Nullable UpstreamChannel connection;
    private @Nullable ScheduledFuture<?> timer;
    private boolean responded;
    private boolean ended;

    UpstreamAttempt(
            BackendInstance backend,
            UpstreamDispatcher dispatcher,
            RequestBodyBuffer body,
            UpstreamDispatcher.ResponseHandler handler) {
        this.backend = backend;
        this.dispatcher = dispatcher;
        this.body = body;
        this.handler = handler;
    }

    /// @param timeoutMs the time allowed until the response starts, or 0 for no limit
    void start(long timeoutMs, DownstreamClient client) {
        backend.onRequestStarted();
        if (timeoutMs > 0) {
            timer = client.schedule(timeoutMs, () -> onTimeout(timeoutMs));
        }
    }

    BackendInstance backend() {
        return backend;
    }

    /// Returns the connection, or `null` if there is none. After the attempt has ended, the
    /// connection may belong to another request.
    @Nullable UpstreamChannel connection() {
        return ended ? null : connection;
    }

    boolean hasResponded() {
        return responded;
    }

    boolean hasEnded() {
        return ended;
    }

    /// Whether a reused connection gave no response. That says nothing about the instance's health.
    boolean isStale() {
        return connection != null && connection.isReused() && !responded;
    }

    private void finish() {
        ended = true;
        backend.onRequestEnded();
        cancelTimer();
        body.detach();
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    void abort() {
        if (!ended) {
            finish();
            if (connection != null) {
                connection.abort();
            }
        }
    }

    private void onTimeout(long timeoutMs) {
        if (!ended && !responded) {
            abort();
            connection = null;
            dispatcher.onAttemptFailed(
                    new UpstreamFailure(
                            Cause.TIMEOUT, "did not respond within " + timeoutMs + " ms"),
                    this);
        }
    }

    @Override
    public void onConnected(UpstreamChannel channel) {
        if (ended) {
            channel.abort();
            return;
        }
        connection = channel;
        dispatcher.onConnected(channel);
    }

    @Override
    public void onInterim(ResponseHead head) {
        handler.onInterim(head);
    }

    @Override
    public void onHead(ResponseHead head) {
        if (dispatcher.acceptResponse(this, head)) {
            responded = true;
            cancelTimer();
            handler.onHead(head);
        }
    }

    @Override
    public void onBody(ByteBuf chunk) {
        if (responded && !ended) {
            handler.onBody(chunk);
        } else {
            chunk.release();
        }
    }

    @Override
    public void onComplete(HeaderFields trailers) {
        if (!ended) {
            finish();
            dispatcher.onResponseComplete();
            handler.onComplete(trailers);
        }
    }

    @Override
    public void onFailure(UpstreamFailure failure) {
        if (ended) {
            return;
        }
        finish();
        if (responded) {
            dispatcher.onResponseComplete();
            handler.onTruncated(failure);
        } else {
            dispatcher.onAttemptFailed(failure, this);
        }
    }

    @Override
    public void onReadComplete() {
        handler.onReadComplete();
    }

    @Override
    public void onWritabilityChanged(boolean writable) {
        handler.onWritabilityChanged(writable);
    }
}
