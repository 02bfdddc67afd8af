services:
  registry:
    image: nacos/nacos-server:v2.5.1
    container_name: shop-nacos
    environment:
      - MODE=standalone
    ports: ["8848:8848"]
  cache:
    image: redis:7
    command: redis-server /etc/redis.conf --requirepass ${REDIS_PASSWORD}
    volumes: ["./conf/redis.conf:/etc/redis.conf"]
    ports: ["16379:6379"]
  rabbitmq:
    image: rabbitmq:4-management
  broker:
    image: apache/rocketmq:5.3.1
    command: sh mqbroker -c /etc/broker.conf
    volumes: ["./conf/broker.conf:/etc/broker.conf"]
  mysql:
    image: mysql:8
  orders:
    build: orders
    environment:
      SPRING_RABBITMQ_PASSWORD: orders-queue-secret
    depends_on: [registry, mysql]
    links: ["rabbitmq:rabbit", "mysql:db"]
