package io.mainstay.spring;

import io.mainstay.client.call.ServedRequest;

import org.springframework.core.Ordered;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;

import reactor.core.publisher.Mono;

/// The reactive counterpart of [ServedRequestFilter]: puts the incoming request's deadline and
/// attempt number into the Reactor context.
final class ServedRequestWebFilter implements WebFilter, Ordered {

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        ServedRequest served = ServedRequest.of(exchange.getRequest().getHeaders()::getFirst);
        return chain.filter(exchange)
                .contextWrite(context -> context.put(ServedRequest.class, served));
    }
}
