spring:
  cloud:
    gateway:
      routes:
        - id: orders
          uri: lb://orders
          predicates:
            - Path=/orders/**
          filters:
            - RewritePath=/orders/(?<rest>.*), /$\{rest}
