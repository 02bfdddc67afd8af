package io.mainstay.spring;

import feign.Capability;
import feign.Client;
import feign.Request;
import feign.Response;

import io.mainstay.client.call.CallPolicy;
import io.mainstay.client.call.GuardedCalls;
import io.mainstay.client.call.ServedRequest;

import org.springframework.cloud.openfeign.loadbalancer.FeignBlockingLoadBalancerClient;
import org.springframework.cloud.openfeign.loadbalancer.RetryableFeignBlockingLoadBalancerClient;
import org.springframework.core.Ordered;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Applies the policy of a service's gateway route (timeouts, retries, bulkhead, circuit breaker
/// and fallback) to load-balanced Feign clients. Clients with a fixed URL are unchanged. Each
/// attempt picks an instance again.
///
/// Public only because Feign calls it by reflection.
public final class GuardedFeignClients implements Capability, Ordered {

    private final GuardedCalls calls;

    GuardedFeignClients(GuardedCalls calls) {
        this.calls = calls;
    }

    /// Wraps the load balancer directly, so that metrics and tracing see one call regardless of the
    /// number of attempts.
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Client enrich(Client client) {
        return client instanceof FeignBlockingLoadBalancerClient
                        || client instanceof RetryableFeignBlockingLoadBalancerClient
                ? (request, options) -> call(client, request, options)
                : client;
    }

    private Response call(Client client, Request request, Request.Options options)
            throws IOException {
        String service = URI.create(request.url()).getHost();
        Request.Options bounded = withTimeouts(calls.policy(service), options);
        return calls.call(
                service,
                request.httpMethod().name(),
                () -> client.execute(withCallHeaders(request), bounded),
                Response::status,
                fallback ->
                        Response.builder()
                                .request(request)
                                .status(fallback.status())
                                .headers(Map.of("Content-Type", List.of(fallback.type())))
                                .body(fallback.body(), StandardCharsets.UTF_8)
                                .build());
    }

    private static Request withCallHeaders(Request request) {
        Map<String, Collection<String>> headers = new LinkedHashMap<>(request.headers());
        GuardedCalls.headers().forEach((name, value) -> headers.put(name, List.of(value)));
        return Request.create(
                request.httpMethod(),
                request.url(),
                headers,
                request.body(),
                request.charset(),
                request.requestTemplate());
    }

    private static Request.Options withTimeouts(CallPolicy policy, Request.Options options) {
        long leftMs = ServedRequest.current().leftMs();
        long maxMs =
                leftMs == Long.MAX_VALUE
                        ? policy.totalMs()
                        : minTimeout(policy.totalMs(), Math.max(1, leftMs));
        return new Request.Options(
                minTimeout(policy.connectMs(), options.connectTimeoutMillis()),
                TimeUnit.MILLISECONDS,
                minTimeout(minTimeout(policy.answerMs(), maxMs), options.readTimeoutMillis()),
                TimeUnit.MILLISECONDS,
                options.isFollowRedirects());
    }

    /// Returns the shorter of two timeouts, where 0 means no timeout.
    private static long minTimeout(long one, long other) {
        return one == 0 || other == 0 ? Math.max(one, other) : Math.min(one, other);
    }
}
