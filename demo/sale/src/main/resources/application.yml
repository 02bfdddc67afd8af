spring:
  application:
    name: product
  main:
    banner-mode: "off"
  threads:
    virtual:
      enabled: true
  datasource:
    # Each service has its own database, which writes each commit to its file immediately.
    url: jdbc:h2:file:${sale.folder}/${spring.application.name};WRITE_DELAY=0;DB_CLOSE_ON_EXIT=FALSE
    username: sa
    password: ""
    hikari:
      maximum-pool-size: 8
  rabbitmq:
    host: 127.0.0.1
    port: 5672
    publisher-confirm-type: correlated
    listener:
      simple:
        prefetch: 100
        concurrency: 4
  cloud:
    refresh:
      enabled: false
    loadbalancer:
      enabled: false
server:
  address: 127.0.0.1
eureka:
  instance:
    hostname: 127.0.0.1
    ip-address: 127.0.0.1
    prefer-ip-address: true
    instance-id: ${spring.application.name}:${server.port}
    lease-renewal-interval-in-seconds: 1
    lease-expiration-duration-in-seconds: 3
  client:
    registry-fetch-interval-seconds: 1
    service-url:
      defaultZone: http://127.0.0.1:8761/eureka/
logging:
  level:
    root: warn
sale:
  folder: ${java.io.tmpdir}/mainstay-sale
  # The node's admin API and dtm listener.
  node: http://127.0.0.1:8700
  transactions: http://127.0.0.1:36789
  # amqp, or rocketmq with this name server.
  orders: amqp
  name-server: 127.0.0.1:9876
  # counter, or redis at this address.
  stock: counter
  redis: redis://127.0.0.1:6379
  product: lamp
  amount: 500
  cents: 4900
  # Unix time in milliseconds.
  opens-at-ms: 0
  # Keeps the order URL secret until the sale opens. All services share this value.
  secret: change-me
  # An order that is not paid within this time returns its item to the stock.
  pay-within-ms: 20000
  # Injects a bug that the demo's check must detect: unsold items are not returned to the stock.
  forgetful: false
