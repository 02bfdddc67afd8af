spring:
  application:
    name: product
  main:
    banner-mode: "off"
  threads:
    virtual:
      enabled: true
  datasource:
    # Each service has a database of its own, which keeps what it has committed.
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
  # Admin API and transactions of the node.
  node: http://127.0.0.1:8700
  transactions: http://127.0.0.1:36789
  product: lamp
  amount: 500
  cents: 4900
  # Unix time in milliseconds.
  opens-at-ms: 0
  # What hides the way of orders until the sale opens; the services share it.
  secret: change-me
  # An order that is not paid by then gives its piece back.
  pay-within-ms: 20000
  # A stock that forgets to give back what was not bought: the demo's check has to notice.
  forgetful: false
