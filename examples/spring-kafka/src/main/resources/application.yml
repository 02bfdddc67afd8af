spring:
  main:
    banner-mode: "off"
    web-application-type: none
  kafka:
    # The address of a Mainstay node or of Kafka.
    bootstrap-servers: 127.0.0.1:9092
    consumer:
      auto-offset-reset: earliest
      isolation-level: read_committed
      properties:
        # A crashed consumer is detected after this time.
        session.timeout.ms: 6000
orders:
  count: 100
  # The pause after every ten orders.
  pause-ms: 50
logging:
  level:
    root: error
---
spring:
  config:
    activate:
      on-profile: payment
  kafka:
    producer:
      # Each instance needs its own transactional ids.
      transaction-id-prefix: payment-${random.uuid}-
