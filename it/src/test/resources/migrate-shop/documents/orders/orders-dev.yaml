spring:
  rabbitmq:
    host: rabbit
    virtual-host: /shop
    username: orders
