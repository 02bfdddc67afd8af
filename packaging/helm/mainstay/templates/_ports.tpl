{{/* The open client ports, by name. Generated from the server's heads by ReferencePagesTest. */}}
{{- define "mainstay.ports" }}
http: 8700
eureka: 8761
grpc: 8701
spring-config: 8888
apollo: 8080
consul: 8500
openwire: 61616
stomp: 61613
stomp-ws: 15674
mqtt: 1883
mqtt-ws: 15675
management: 15672
metrics: 15692
rocketmq: 9876
rocketmq-broker: 10911
rocketmq-vip: 10909
rocketmq-grpc: 8081
etcd: 2379
redis: 6379
redis-sentinel: 26379
dtm: 36789
dtm-grpc: 36790
seata: 8091
nacos: 8848
nacos-grpc: 9848
{{- if eq (include "mainstay.tlsRequired" .) "false" }}
dns: 8600
dns-udp: 8600
amqp: 5672
gateway: 8000
kafka: 9092
zookeeper: 2181
{{- end }}
{{- if (.Values.tls).secret }}
amqps: 5671
gateway-tls: 8443
kafka-tls: 9093
zookeeper-tls: 2281
{{- end }}
{{- end }}
