apiVersion: v2
name: mainstay
description: Service registry, message queues and topics, coordination, API gateway and distributed transactions in one server.
type: application
version: 0.5.0
appVersion: 0.5.0
