spring:
  application:
    name: orders
  profiles:
    active: dev
  cloud:
    nacos:
      server-addr: shop-nacos:8848
      discovery:
        namespace: shop
      config:
        namespace: shop
        group: SHOP
  config:
    import:
      - nacos:shared.yaml
      - nacos:orders-${spring.profiles.active}.yaml
