package io.mainstay.spring;

import io.mainstay.client.call.CallPolicy;
import io.mainstay.client.call.GuardedCalls;

import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.loadbalancer.HttpRequestLoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.LoadBalancerClient;
import org.springframework.cloud.client.loadbalancer.LoadBalancerRequest;
import org.springframework.cloud.client.loadbalancer.Request;
import org.springframework.http.client.ClientHttpResponse;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.util.concurrent.atomic.AtomicBoolean;

/// Applies the policy of a service's gateway route (timeouts, retries, bulkhead, circuit breaker
/// and fallback) to load-balanced calls of `RestTemplate`, `RestClient` and interface clients. Each
/// attempt picks an instance again.
final class GuardedLoadBalancerClient implements LoadBalancerClient {

    private static final int HTTP_OK = 200;

    private final LoadBalancerClient balancer;
    private final GuardedCalls calls;

    GuardedLoadBalancerClient(LoadBalancerClient balancer, GuardedCalls calls) {
        this.balancer = balancer;
        this.calls = calls;
    }

    @Override
    public <T> T execute(String serviceId, LoadBalancerRequest<T> request) throws IOException {
        return guarded(serviceId, request, () -> balancer.execute(serviceId, request));
    }

    /// Used by Spring's own retries, which choose the instance. Only the first attempt goes to that
    /// instance.
    @Override
    public <T> T execute(String serviceId, ServiceInstance instance, LoadBalancerRequest<T> request)
            throws IOException {
        AtomicBoolean first = new AtomicBoolean(true);
        return guarded(
                serviceId,
                request,
                () ->
                        first.getAndSet(false)
                                ? balancer.execute(serviceId, instance, request)
                                : balancer.execute(serviceId, request));
    }

    private <T> T guarded(
            String serviceId, LoadBalancerRequest<T> request, GuardedCalls.Attempt<T> attempt)
            throws IOException {
        if (!(request instanceof HttpRequestLoadBalancerRequest<?> http)) {
            return calls.call(serviceId, "", attempt, GuardedLoadBalancerClient::status);
        }
        String method = http.getHttpRequest().getMethod().name();
        try {
            return calls.call(
                    serviceId,
                    method,
                    attempt,
                    GuardedLoadBalancerClient::status,
                    GuardedLoadBalancerClient::fallbackResponse);
        } catch (IllegalStateException noInstance) {
            CallPolicy.Fallback fallback = calls.policy(serviceId).fallback();
            if (fallback == null) {
                throw noInstance;
            }
            return fallbackResponse(fallback);
        }
    }

    /// The cast is safe: an HTTP request has an HTTP response.
    @SuppressWarnings("unchecked")
    private static <T> T fallbackResponse(CallPolicy.Fallback fallback) {
        return (T) new FallbackHttpResponse(fallback);
    }

    private static int status(@Nullable Object response) {
        try {
            return response instanceof ClientHttpResponse http
                    ? http.getStatusCode().value()
                    : HTTP_OK;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public URI reconstructURI(ServiceInstance instance, URI original) {
        return balancer.reconstructURI(instance, original);
    }

    @Override
    public ServiceInstance choose(String serviceId) {
        return balancer.choose(serviceId);
    }

    @Override
    public <T> ServiceInstance choose(String serviceId, Request<T> request) {
        return balancer.choose(serviceId, request);
    }
}
