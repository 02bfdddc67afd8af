apiVersion: v2
name: mainstay
description: Eureka-compatible service registry and RabbitMQ-compatible message broker, as a single node or a cluster.
type: application
version: 0.3.0
appVersion: 0.3.0
