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
        # Use only the Eureka client's cache, which is at most one fetch interval old.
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
    # The defaults are 30 and 90 seconds.
    lease-renewal-interval-in-seconds: 1
    lease-expiration-duration-in-seconds: 3
  client:
    # The default is 30 seconds; 1 is the client's minimum.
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
    # Queue declarations and listeners must start eagerly, because no other bean requests them.
    lazy-initialization: false
  rabbitmq:
    # The address of a Mainstay node or of RabbitMQ.
    host: 127.0.0.1
    port: 5672
    publisher-confirm-type: correlated
    listener:
      simple:
        prefetch: 10
shop:
  # A directory that all instances share.
  books: ${java.io.tmpdir}/mainstay-demo-books
