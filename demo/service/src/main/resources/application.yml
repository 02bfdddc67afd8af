spring:
  application:
    name: order
  main:
    banner-mode: "off"
    lazy-initialization: true
  cloud:
    refresh:
      enabled: false
    loadbalancer:
      cache:
        # The Eureka client's own list, one fetch old at most, is the only cache.
        enabled: false
server:
  address: 127.0.0.1
  shutdown: graceful
  tomcat:
    threads:
      max: 16
eureka:
  instance:
    hostname: 127.0.0.1
    ip-address: 127.0.0.1
    prefer-ip-address: true
    instance-id: ${spring.application.name}:${server.port}
    # Stock values are 30 and 90 seconds.
    lease-renewal-interval-in-seconds: 1
    lease-expiration-duration-in-seconds: 3
  client:
    # Stock value is 30 seconds; 1 is the least that the client can do.
    registry-fetch-interval-seconds: 1
    service-url:
      defaultZone: http://127.0.0.1:8761/eureka/
logging:
  level:
    root: warn
    com.netflix.discovery: warn
---
spring:
  config:
    activate:
      on-profile: queue
  main:
    # Queues are declared and listened to without anybody asking.
    lazy-initialization: false
  rabbitmq:
    # Of a Mainstay node or of RabbitMQ.
    host: 127.0.0.1
    port: 5672
    publisher-confirm-type: correlated
    listener:
      simple:
        prefetch: 10
shop:
  # A folder that all instances share.
  books: ${java.io.tmpdir}/mainstay-demo-books
