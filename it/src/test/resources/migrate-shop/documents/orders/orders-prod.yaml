spring:
  rabbitmq:
    host: mq.example.org
    virtual-host: /shop
    username: orders
