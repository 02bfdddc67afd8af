server:
  # Remove this and discovery.ip to accept calls from other machines.
  address: 127.0.0.1
  port: 9001
spring:
  application.name: greetings
  config.import: nacos:greetings.yaml
  cloud:
    nacos:
      # For a cluster, list all nodes with commas.
      server-addr: 127.0.0.1:8848
      discovery.ip: ${server.address}
    # Changes are pushed to the Nacos client; a second cache would only delay them.
    loadbalancer.cache.enabled: false
