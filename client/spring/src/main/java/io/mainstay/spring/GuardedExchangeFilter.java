package io.mainstay.spring;

import io.mainstay.client.call.CallPolicy;
import io.mainstay.client.call.CallRefusedException;
import io.mainstay.client.call.CallTimeoutException;
import io.mainstay.client.call.GuardedCall;
import io.mainstay.client.call.GuardedCalls;
import io.mainstay.client.call.ServedRequest;

import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.cloud.client.loadbalancer.reactive.LoadBalancedExchangeFilterFunction;
import org.springframework.http.HttpStatusCode;
import org.springframework.web.reactive.function.client.ClientRequest;
import org.springframework.web.reactive.function.client.ClientResponse;
import org.springframework.web.reactive.function.client.ExchangeFilterFunction;
import org.springframework.web.reactive.function.client.ExchangeFunction;
import org.springframework.web.reactive.function.client.WebClientRequestException;

import reactor.core.publisher.Mono;

import java.time.Duration;

/// Applies the policy of a service's gateway route (timeouts, retries, bulkhead, circuit breaker
/// and fallback) to load-balanced `WebClient` calls, including interface clients built on it. Each
/// attempt picks an instance again, and is cancelled if it times out. Non-blocking.
final class GuardedExchangeFilter implements ExchangeFilterFunction {

    private final ExchangeFilterFunction balancer;
    private final GuardedCalls calls;

    /// The outcome of one attempt.
    ///
    /// @param pauseMs the backoff before the next attempt, or [GuardedCall#NO_MORE]
    private record AttemptOutcome(
            @Nullable ClientResponse response, @Nullable Throwable failure, long pauseMs) {}

    private GuardedExchangeFilter(ExchangeFilterFunction balancer, GuardedCalls calls) {
        this.balancer = balancer;
        this.calls = calls;
    }

    /// Wraps the filter function in a proxy of the same class, because applications inject it by
    /// that class.
    static Object guard(LoadBalancedExchangeFilterFunction balancer, GuardedCalls calls) {
        GuardedExchangeFilter guarded = new GuardedExchangeFilter(balancer, calls);
        ProxyFactory proxy = new ProxyFactory(balancer);
        proxy.setProxyTargetClass(true);
        proxy.addAdvice(
                (MethodInterceptor)
                        call -> {
                            Object[] arguments = call.getArguments();
                            return switch (call.getMethod().getName()) {
                                case "filter" ->
                                        guarded.filter(
                                                (ClientRequest) arguments[0],
                                                (ExchangeFunction) arguments[1]);
                                case "andThen" ->
                                        guarded.andThen((ExchangeFilterFunction) arguments[0]);
                                case "apply" -> guarded.apply((ExchangeFunction) arguments[0]);
                                default -> call.proceed();
                            };
                        });
        return proxy.getProxy(balancer.getClass().getClassLoader());
    }

    @Override
    public Mono<ClientResponse> filter(ClientRequest request, ExchangeFunction next) {
        String service = request.url().getHost();
        if (service == null) {
            return balancer.filter(request, next);
        }
        Mono<ClientResponse> response =
                Mono.deferContextual(
                                context -> {
                                    ServedRequest served =
                                            context.getOrDefault(
                                                    ServedRequest.class, ServedRequest.current());
                                    return Mono.fromFuture(
                                            () ->
                                                    calls.enter(
                                                            service,
                                                            request.method().name(),
                                                            served));
                                })
                        .doOnDiscard(GuardedCall.class, GuardedCall::close)
                        .flatMap(
                                call ->
                                        attempt(call, service, request, next)
                                                .doFinally(end -> call.close()))
                        .onErrorMap(
                                CallRefusedException.class, rejected -> wrap(rejected, request));
        return Mono.defer(() -> withFallback(calls.policy(service), response));
    }

    private static Mono<ClientResponse> withFallback(
            CallPolicy policy, Mono<ClientResponse> response) {
        CallPolicy.Fallback configured = policy.fallback();
        if (configured == null) {
            return response;
        }
        Mono<ClientResponse> fallback =
                Mono.fromSupplier(
                        () ->
                                ClientResponse.create(HttpStatusCode.valueOf(configured.status()))
                                        .header("Content-Type", configured.type())
                                        .body(configured.body())
                                        .build());
        return response.flatMap(
                        received ->
                                policy.isFailure(received.statusCode().value())
                                        ? received.releaseBody().then(fallback)
                                        : Mono.just(received))
                .onErrorResume(GuardedExchangeFilter::isServiceFailure, failed -> fallback);
    }

    private Mono<ClientResponse> attempt(
            GuardedCall call, String service, ClientRequest request, ExchangeFunction next) {
        return Mono.fromCallable(call::begin)
                .flatMap(
                        maxMs ->
                                balancer.filter(
                                                withCallHeaders(request, call),
                                                withTimeout(maxMs, service, next))
                                        .map(response -> recordResponse(call, response))
                                        .onErrorResume(
                                                GuardedExchangeFilter::isServiceFailure,
                                                failed ->
                                                        Mono.just(
                                                                new AttemptOutcome(
                                                                        null,
                                                                        failed,
                                                                        call.failed()))))
                .flatMap(
                        outcome ->
                                outcome.pauseMs == GuardedCall.NO_MORE
                                        ? finalResult(outcome)
                                        : releaseBody(outcome.response)
                                                .then(
                                                        Mono.delay(
                                                                Duration.ofMillis(outcome.pauseMs)))
                                                .then(attempt(call, service, request, next)));
    }

    private static ClientRequest withCallHeaders(ClientRequest request, GuardedCall call) {
        return ClientRequest.from(request)
                .headers(headers -> call.headers().forEach(headers::set))
                .build();
    }

    private static AttemptOutcome recordResponse(GuardedCall call, ClientResponse response) {
        return new AttemptOutcome(response, null, call.answered(response.statusCode().value()));
    }

    private static Mono<ClientResponse> finalResult(AttemptOutcome outcome) {
        return outcome.failure == null
                ? Mono.justOrEmpty(outcome.response)
                : Mono.error(outcome.failure);
    }

    private static Mono<Void> releaseBody(@Nullable ClientResponse response) {
        return response == null ? Mono.empty() : response.releaseBody();
    }

    /// Applies the timeout inside the load balancer's filter, so that the balancer learns of slow
    /// instances.
    private static ExchangeFunction withTimeout(long maxMs, String service, ExchangeFunction next) {
        return maxMs == 0
                ? next
                : request ->
                        next.exchange(request)
                                .timeout(
                                        Duration.ofMillis(maxMs),
                                        Mono.error(
                                                () ->
                                                        wrap(
                                                                new CallTimeoutException(
                                                                        service, maxMs),
                                                                request)));
    }

    private static WebClientRequestException wrap(Throwable cause, ClientRequest request) {
        return new WebClientRequestException(
                cause, request.method(), request.url(), request.headers());
    }

    private static boolean isServiceFailure(Throwable failed) {
        return CallOutcomeReporter.classifyFailure(failed) != null;
    }
}
