package io.mainstay.demo.sale;

/// The gateway's routes, in Spring Cloud Gateway's format. Transaction branches have no route,
/// because only the node calls them.
final class SaleGatewayRoutes {

    static final String YAML =
            """
            spring.cloud.gateway.key-resolvers.buyerKeyResolver: header:X-User
            spring.cloud.gateway.server.webflux.routes:
            - id: orders
              uri: lb://ORDER
              predicates: ["Path=/orders/**"]
              filters:
              - name: RequestRateLimiter
                args: {key-resolver: "#{@buyerKeyResolver}", redis-rate-limiter.replenishRate: 5, redis-rate-limiter.burstCapacity: 10}
              - name: RequestRateLimiter
                args: {key-resolver: "#{@ipKeyResolver}", redis-rate-limiter.replenishRate: 20000, redis-rate-limiter.burstCapacity: 40000}
            - id: payments
              uri: lb://PAYMENT
              predicates: ["Path=/payments"]
            - id: page
              uri: lb://PRODUCT
              predicates: ["Path=/,/index.html,/sale.css,/sale.js,/sale/**,/sale"]
            """;

    private SaleGatewayRoutes() {}
}
