# Brokers. Three or more keep working when one fails. Lowering this drains the last ones first.
replicaCount: 3

# How many of the first nodes are also controllers. It can only grow. 0 means 3, or 1 for fewer than
# three nodes. Set it if you deploy with helm template, as Argo CD does.
controllerCount: 0

# Runs the controllers in pods of their own. This can't change after the installation.
dedicatedControllers:
  enabled: false
  heap: 512m
  resources:
    requests:
      cpu: 500m
      memory: 1Gi
    limits:
      memory: 1Gi
  size: 10Gi

upgrade:
  # How long a pod delays its stop while the quorum or a partition needs it.
  maxWaitSeconds: 86400
  force: false # skips that wait, and the checks of the listeners
  emptiedLogDirs: [] # directories without replicas, which config may drop from log.dirs

# Lets a stopping pod read its StatefulSet, and the pods of the namespace. Without that, it takes a
# lowered replicaCount for a restart.
rbac:
  create: true

# Runs the pods without their nodes, for milena recover.
recovery:
  enabled: false

updateStrategy:
  type: RollingUpdate # or OnDelete, to restart the pods yourself

image:
  repository: milena
  tag: "" # the chart's appVersion
  pullPolicy: IfNotPresent
  pullSecrets: []

# Kafka's settings for all nodes, such as log.retention.hours: 72.
config: {}

# Encrypts all listeners and the HTTP ports. The chart generates a certificate into the secret
# NAME-tls, unless secretName has tls.crt, tls.key and ca.crt, as cert-manager writes them.
tls:
  enabled: false
  secretName: ""

# Makes clients authenticate as SCRAM users. The chart generates their passwords into the secret
# NAME-users, unless secretName has a key for each user, and for "broker", which the nodes use.
sasl:
  enabled: false
  admins: [] # super users, who create the ACLs
  users: [] # have no access without ACLs; an upgrade deletes a user that is no longer listed
  secretName: ""
  # There is an authorizer unless this is false, which gives every user full access. To add the
  # authorizer to a release that has none, set this to true.
  authorizer: null

# The name of a secret for other security settings, mounted at /etc/milena/secrets. Its key
# server.properties overrides the settings above, and client.properties those of the chart's jobs.
existingSecret: ""

# The credentials for the bucket that milena.tier.store names under config. Either a secret with the
# keys AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or a service account of yours that has a role.
extraEnvVarsSecret: ""
serviceAccountName: ""

# An empty protocol follows tls and sasl: SASL_SSL with both, SSL or SASL_PLAINTEXT with one, and
# PLAINTEXT with neither. With existingSecret, name the protocols.
listeners:
  # For clients inside the Kubernetes cluster.
  client:
    port: 9092
    protocol: ""
  # Between the brokers, which otherwise replicate over the client listener.
  interBroker:
    enabled: false
    used: true # false only opens it, as the first step in a running release
    port: 9091
    protocol: ""
  # For clients outside. Each node has a service of its own. List one address per node, in node
  # order, that routes to its service. The nodes advertise these addresses to clients.
  external:
    enabled: false
    port: 9094
    protocol: "" # SASL_SSL; without sasl SSL, for which config must require client certificates
    type: LoadBalancer # or NodePort, with nodePorts
    # Cluster: any machine routes to the node, wherever its pod runs. Local: only the pod's own machine
    # does, but the node sees its clients' addresses. Choose that only with a LoadBalancer.
    trafficPolicy: Cluster
    hosts: []
    nodePorts: []
    annotations: {}
  # Between the nodes only. It gives full control, so it must be as secure as the other listeners.
  controller:
    port: 9093
    protocol: "" # SSL with tls, where the nodes authenticate with their certificate

# Health checks, metrics and the console.
http:
  port: 9404

schemaRegistry:
  enabled: false
  port: 8081

metrics:
  enabled: true # annotates the pods for Prometheus, which suffices only without TLS and authentication
  # With sasl, Prometheus authenticates as a user of its own. The chart generates its credentials into
  # the secret NAME-metrics, unless secretName has the keys username and password.
  secretName: ""
  serviceMonitor:
    enabled: false # for the Prometheus operator instead
    interval: 30s
    labels: {}
    endpoint: {} # more fields of the brokers' endpoint, such as tlsConfig with existingSecret
  prometheusRule:
    enabled: false # the alerts cover all releases, so enable it in one
    labels: {}

persistence:
  size: 100Gi
  storageClass: "" # the cluster's default

# The Java heap. Consumers are served from the page cache, which counts as the pod's memory: let the
# limit be three times the heap or more.
heap: 1g
resources:
  requests:
    cpu: "1"
    memory: 3Gi
  limits:
    memory: 4Gi

# Restricts the controller and inter-broker ports to the nodes, where network policies are enforced.
networkPolicy:
  enabled: true

# Each replaces its default, which runs as the user 1000, on a read-only root, without capabilities.
podSecurityContext: {}
containerSecurityContext: {}

extraVolumes: []
extraVolumeMounts: []
podAnnotations: {}
podLabels: {}
extraEnvVars: []
nodeSelector: {}
tolerations: []
affinity: {} # by default, nodes avoid each other's machines and spread over zones
priorityClassName: ""
