# The image built by `./mainstay package`, pushed to your own registry.
image: mainstay:0.5.0
imagePullSecrets: []
# An existing service account, such as one with a role for the object store; empty for the default one.
serviceAccountName: ""
# Number of nodes. Three tolerate the loss of one, and each further node adds capacity.
# Run `mainstay cluster remove` before you lower it; see docs/operations/kubernetes.md.
nodes: 1
# The roles of these nodes; empty for all. See docs/operations/node-roles.md.
roles: []
# Further nodes, by the name of their pool. A pool has `nodes`, and `roles` or `namespace`. It may replace
# storage, storageClass, memory, cpu, config, nodeSelector and tolerations.
pools: {}

# Password of the first user, admin. Required, but applied only if the node has no users yet.
firstUserPassword: ""
# Required for more than one node. Generate it with 'openssl rand -hex 16'.
clusterSecret: ""
# Your own Secret with the keys `password` and `cluster`, in place of the two values above.
existingSecret: ""

# Size and class of each node's volume; an empty class is the default one. Both are fixed at installation.
storage: 10Gi
storageClass: ""
memory: 1Gi
cpu: 500m
# The content of mainstay.yaml; see docs/reference/configuration.md. A change restarts the pods one by one.
config: |
  log.format: json

# One pod per machine, and equal numbers per zone: required, preferred or none.
antiAffinity: preferred
zoneSpread: preferred
nodeSelector: {}
tolerations: []
# local: a pod stays ready without a quorum, so that the registry stays available. quorum: it does not.
readiness: local
# Pause between the pods of a rolling update. Kubernetes before 1.34 ignores it.
minReadySeconds: 45
# How long a pod that is deleted waits for the cluster to be available without it, and for its turn.
mayStopSeconds: 600
# Listens on IPv6 addresses too.
ipv6: false
clusterDomain: cluster.local

tls:
  # A Secret of type kubernetes.io/tls. Setting it turns TLS on.
  secret: ""
  # Closes the plaintext ports.
  required: true

externalKafka:
  # Setting it gives each pod a LoadBalancer Service, which Kafka clients reach as POD.DOMAIN:9094.
  domain: ""
  serviceAnnotations: {}

serviceMonitor:
  # A Secret whose key `token` is the token of a MONITOR. Setting it creates a ServiceMonitor.
  tokenSecret: ""
  # The key of the CA in tls.secret; empty for a public CA.
  caKey: ca.crt
  labels: {}

# Additions to each pod, in Kubernetes' own syntax. A variable replaces the chart's variable of that name.
extraEnv: []
extraVolumes: []
extraVolumeMounts: []
