# The values of the Quorate chart. See docs/operating/containers.md#kubernetes for the installation.

# Required. The id of the Kafka cluster, which the brokers also use. `quorate random-uuid` prints a new one.
clusterId: ""
# Required. The name of a Secret whose key `token` has at least 32 random characters.
# The controllers derive the administrator's access token from it.
bootstrapTokenSecret: ""

image:
  # Required. No image is published: build one, and push it to your registry.
  repository: ""
  # Default: the version of the chart.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# The number of voters of a new cluster: 1, 3 or 5. It cannot change after the installation.
replicas: 3
# The node id of the first controller. The others count up from it, and each pod is named after its id.
# No broker may have one of these ids. It cannot change after the installation.
firstNodeId: 3000
# The number of controllers added later. Each pod becomes ready after you run `quorate voter add` for it.
additionalReplicas: 0
# Whether the controllers start a new cluster when all volumes are empty. By default they do only in the hour after
# the installation, with true also in the hour after each upgrade, and with false never. Tools for which every
# sync is an installation, such as Argo CD, must set it to false once the cluster runs.
newCluster: null
# The Kafka release of the oldest broker of a new cluster, such as "3.9". Default: 4.0, which needs
# brokers of 4.0.1 or later.
# From 4.0 on, the cluster gets min.insync.replicas=2 unless the properties name a value. With two replicas,
# one stopped broker then makes acks=all fail, hides new acks=1 messages, and stops consumer groups.
# Changing the property later has no effect. Run `quorate config set min.insync.replicas=<n> --broker-defaults`.
releaseVersion: ""

# Controller properties. Write each value as a string. See docs/reference/configuration.md.
properties: {}
# Additional environment variables of the containers, such as DELEGATION_TOKEN_SECRET_KEY from a Secret.
env: []

tls:
  # With false, nothing is encrypted, and every pod that reaches the controllers can vote and change the metadata.
  enabled: true
  # Required with TLS. The name of a Secret with the certificate that all controllers share.
  secret: ""
  # The entry of that Secret with the private key and the certificate chain, as PEM.
  keystore: tls-combined.pem
  # The entry of that Secret with the trusted certificate authorities, as PEM.
  truststore: ca.crt
  # The principal of that certificate. Only this principal can act as a voter.
  principal: User:CN=quorate

# Both lists have the format of `from` in a NetworkPolicy. The pods of this release are always allowed.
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
  # Default: the default storage class of the Kubernetes cluster.
  className: ""

# A restarted pod has a new IP address. It stays unready for this time, so that CoreDNS and the brokers'
# JVMs forget the old address before a rolling update stops the next pod.
dnsCacheSeconds: 30
clusterDomain: cluster.local

# `required` runs each pod on a different node. `preferred` lets pods share a node if necessary.
antiAffinity: required
topologySpreadConstraints: []
nodeSelector: {}
tolerations: []
priorityClassName: ""
podAnnotations: {}
# A controller uses up to 500 MB of memory after heavy load.
resources:
  requests: { cpu: 250m, memory: 1Gi }
# On OpenShift, set runAsUser, runAsGroup and fsGroup to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 1000
  runAsGroup: 1000
  fsGroup: 1000
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }

# Creates a ServiceMonitor, so that the Prometheus Operator scrapes every pod.
serviceMonitor:
  enabled: false
  # A Secret whose key `token` is an access token with DESCRIBE on the cluster.
  tokenSecret: ""
  interval: 30s
  labels: {}

# Creates a CronJob that backs up the metadata. The backups contain credentials.
backup:
  enabled: false
  # A Secret whose key `token` is an access token with CLUSTER_ACTION on the cluster.
  tokenSecret: ""
  # The name of an existing volume claim that stores the backups.
  claim: ""
  schedule: "0 * * * *"
  # The number of backups to keep. The job deletes older ones.
  count: 168
