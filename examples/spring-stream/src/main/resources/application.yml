spring:
  main:
    banner-mode: "off"
    web-application-type: none
  rabbitmq:
    # The address of a Mainstay node or of RabbitMQ.
    host: 127.0.0.1
    port: 5672
orders:
  count: 100
  dead-letters: stream-orders.payment.dlq
  # Whether orders use a delayed message exchange. If true, each order needs an x-delay header.
  delayed-exchange: false
logging:
  level:
    root: warn
---
spring:
  config:
    activate:
      on-profile: order
  rabbitmq:
    publisher-confirm-type: correlated
  cloud:
    stream:
      bindings:
        orders-out-0:
          destination: stream-orders
          producer:
            # The producer also declares this group's queue, so that no message is lost before the first consumer starts.
            required-groups: payment
      rabbit:
        bindings:
          orders-out-0:
            producer:
              use-confirm-header: true
              auto-bind-dlq: true
              delayed-exchange: ${orders.delayed-exchange}
---
spring:
  config:
    activate:
      on-profile: payment
  cloud:
    function:
      definition: pay;ship;audit
    stream:
      # There are two instances, and each sets its own index.
      instance-count: 2
      instance-index: 0
      bindings:
        pay-in-0:
          destination: stream-orders
          group: payment
          consumer:
            concurrency: 2
            max-attempts: 3
            back-off-initial-interval: 50
        pay-out-0:
          destination: stream-paid
          producer:
            partition-key-expression: payload.customer()
            partition-count: 2
            required-groups: shipping
        ship-in-0:
          destination: stream-paid
          group: shipping
          consumer:
            partitioned: true
        audit-in-0:
          destination: stream-orders
      rabbit:
        bindings:
          pay-in-0:
            consumer:
              auto-bind-dlq: true
              delayed-exchange: ${orders.delayed-exchange}
              prefetch: 5
          audit-in-0:
            consumer:
              delayed-exchange: ${orders.delayed-exchange}
