spring:
  main:
    banner-mode: "off"
    web-application-type: none
  rabbitmq:
    # The address of a Mainstay node or of RabbitMQ.
    host: 127.0.0.1
    port: 5672
    listener:
      simple:
        prefetch: 10
        concurrency: 2
        default-requeue-rejected: false
        retry:
          enabled: true
          initial-interval: 50ms
          # Three attempts. Spring Boot 3 reads max-attempts, and Spring Boot 4 reads max-retries.
          max-attempts: 3
          max-retries: 2
orders:
  name: order
  count: 100
  # The pause after every ten orders.
  pause-ms: 50
  delay-ms: 300
  # A directory that all instances share.
  books: ${java.io.tmpdir}/mainstay-example-books
  # Whether to also use the delayed message exchange.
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
    publisher-returns: true
    template:
      mandatory: true
