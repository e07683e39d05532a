# docs/operating/kubernetes.md is the guide.

# Required. The same as for the brokers; `quorate random-uuid` prints a new one.
clusterId: ""
# Required. A Secret whose key `token` has at least 32 random characters. The token of the administrator is derived from it.
bootstrapTokenSecret: ""

image:
  # Required. No image is published: build one, and push it to your registry.
  repository: ""
  # Default: the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The first voters: 1, 3 or 5. This and `firstNodeId` cannot change after the installation.
replicas: 3
# No broker may have the id of a controller. The pods are named after the ids.
firstNodeId: 3000
# Further controllers. Each is ready when `quorate voter add` has made it a voter.
additionalReplicas: 0
# Whether controllers whose volumes are all empty start a new cluster. Set it to false after the installation.
newCluster: true
# The Kafka release of a new cluster, such as "3.9". Default: 4.0.
releaseVersion: ""

# Properties of the controllers, with texts as values: docs/reference/configuration.md.
properties: {}
# Further variables of the containers, such as DELEGATION_TOKEN_SECRET_KEY from a Secret.
env: []

tls:
  # A Secret with the certificate of all controllers. Without it both listeners are unencrypted.
  secret: ""
  # The key of that Secret with the private key and the chain, and the one with the trusted authorities.
  keystore: tls-combined.pem
  truststore: ca.crt
  # The principal of that certificate. No other one can act as a voter.
  principal: User:CN=quorate

# The lists contain peers, as in `from` of a NetworkPolicy. The pods of this release are always allowed.
networkPolicy:
  enabled: true
  # The brokers and Kafka tools that may reach the controller listener. Default: all pods of this namespace.
  brokers:
    - podSelector: {}
  # The clients of the HTTP API, such as Prometheus and an ingress controller. Default: the pods of all namespaces.
  httpClients:
    - namespaceSelector: {}

storage:
  size: 10Gi
  # Default: that of the Kubernetes cluster.
  className: ""

# A pod is not ready before its former address has left the caches of CoreDNS and of the brokers' JVMs.
dnsCacheSeconds: 30
clusterDomain: cluster.local

# `required` keeps the pods on different nodes, and `preferred` tries to.
antiAffinity: required
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
resources:
  requests: { cpu: 250m, memory: 1Gi }
# On OpenShift, set the three ids to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }

# For the Prometheus Operator.
serviceMonitor:
  enabled: false
  # A Secret whose key `token` is an access token with DESCRIBE on the cluster.
  tokenSecret: ""
  interval: 30s
  labels: {}

backup:
  enabled: false
  # A Secret whose key `token` is an access token with CLUSTER_ACTION on the cluster.
  tokenSecret: ""
  # An existing volume claim for the files.
  claim: ""
  schedule: "0 * * * *"
  # The number of files to keep.
  count: 168
