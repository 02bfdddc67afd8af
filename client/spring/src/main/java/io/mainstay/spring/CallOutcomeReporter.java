package io.mainstay.spring;

import io.mainstay.client.balance.Failure;
import io.mainstay.client.balance.Pick;

import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.CompletionContext;
import org.springframework.cloud.client.loadbalancer.LoadBalancerLifecycle;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.cloud.client.loadbalancer.Response;
import org.springframework.cloud.client.loadbalancer.ResponseData;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.http.HttpTimeoutException;

/// Reports the outcome of each call to the load balancer, so that it can eject failing instances.
///
/// | outcome | reported as |
/// |---|---|
/// | connection failed or broke | connection failure |
/// | timeout, or status 500 and above | bad response |
/// | any other status | success |
/// | any other exception | nothing, because the caller may be at fault |
final class CallOutcomeReporter implements LoadBalancerLifecycle<Object, Object, ServiceInstance> {
    private static final int SERVER_ERROR = 500;

    /// The max depth to inspect, because a cause chain may be cyclic.
    private static final int MAX_CAUSES = 16;

    @Override
    public void onStart(Request<Object> request) {
        // No instance has been chosen yet.
    }

    @Override
    public void onStartRequest(Request<Object> request, Response<ServiceInstance> response) {
        // The call has counted as in flight since the instance was picked.
    }

    @Override
    public void onComplete(CompletionContext<Object, ServiceInstance, Object> context) {
        Response<ServiceInstance> chosen = context.getLoadBalancerResponse();
        if (chosen == null || !(chosen.getServer() instanceof PickedServiceInstance picked)) {
            return;
        }
        Pick pick = picked.pick();
        switch (context.status()) {
            case SUCCESS -> {
                if (context.getClientResponse() instanceof ResponseData response
                        && response.getHttpStatus() != null
                        && response.getHttpStatus().value() >= SERVER_ERROR) {
                    pick.failed(Failure.RESPONSE);
                } else {
                    pick.succeeded();
                }
            }
            case FAILED -> {
                Failure failure = classifyFailure(context.getThrowable());
                if (failure != null) {
                    pick.failed(failure);
                } else {
                    pick.close();
                }
            }
            case DISCARD -> pick.close();
        }
    }

    /// @return `null` if the exception does not implicate the instance
    static @Nullable Failure classifyFailure(@Nullable Throwable thrown) {
        Throwable cause = thrown;
        for (int i = 0; cause != null && i < MAX_CAUSES; i++) {
            if (cause instanceof InterruptedIOException || cause instanceof HttpTimeoutException) {
                return Failure.RESPONSE;
            }
            if (cause instanceof IOException) {
                return Failure.CONNECTION;
            }
            cause = cause.getCause();
        }
        return null;
    }
}
