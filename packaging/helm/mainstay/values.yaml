# The image that `./mainstay package` makes, in a registry of yours.
image: mainstay:0.3.0
# Password of the first user, admin. It is needed, and taken only when the node has no users yet.
firstUserPassword: ""
# How many nodes are one cluster: 1, or 3, and any one of them may be lost.
nodes: 1
# More than one node need a secret: 'openssl rand -hex 16' makes one.
clusterSecret: ""
# Disk of the node; its size cannot shrink.
storage: 10Gi
memory: 1Gi
cpu: 500m
# What would stand in mainstay.yaml: docs/reference/configuration.md.
config: |
  log.format: json
