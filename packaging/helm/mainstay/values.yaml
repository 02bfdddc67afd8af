# The image built by `./mainstay package`, pushed to your own registry.
image: mainstay:0.3.0
# Password of the first user, admin. Required, but applied only if the node has no users yet.
firstUserPassword: ""
# Number of nodes: 1, or 3 to tolerate the loss of any one node.
nodes: 1
# Required for more than one node. Generate it with 'openssl rand -hex 16'.
clusterSecret: ""
# Size of each node's volume. It cannot be reduced later.
storage: 10Gi
memory: 1Gi
cpu: 500m
# The content of mainstay.yaml; see docs/reference/configuration.md.
config: |
  log.format: json
