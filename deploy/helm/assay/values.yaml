image:
  repository: "" # required: where you pushed the release's image
  tag: "" # default: the chart's appVersion
  pullPolicy: IfNotPresent
  pullSecrets: []

# Required: s3://BUCKET/PREFIX?region=REGION. With "none" there are no backups, and the volumes hold the only copies.
mirror: ""

# Further settings, as in assay.toml. For example: {public_url: "https://assay.example.org", max_queries: 32}
settings: {}

# The nodes that store data. Before you lower their number, run `assay node decommission` for the highest ones.
replicas: 3
storage:
  size: 100Gi
  className: "" # default: the cluster's
# Assay takes half of the memory limit, and leaves the rest to the kernel's cache.
resources:
  requests: {cpu: "1", memory: 4Gi}
  limits: {memory: 4Gi}
nodeSelector: {}
tolerations: []
affinity: {} # default: no two storage nodes on one machine, if that is possible

# Nodes with only a cache. They can be added and switched off at any time.
query:
  replicas: 0
  maxReplicas: 8 # how many get a certificate, and so the limit for `kubectl scale`
  cacheSizeGi: 20
  resources:
    requests: {cpu: "1", memory: 4Gi}
    limits: {memory: 4Gi}
  nodeSelector: {}
  tolerations: []
  affinity: {}

# The nodes reach the bucket as this account. On EKS, annotate it with eks.amazonaws.com/role-arn.
serviceAccount:
  create: true
  name: "" # default: the name of the StatefulSet
  annotations: {}
# For stores without such roles: [{secretRef: {name: bucket}}], with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
envFrom: []
env: []

certificates:
  # A secret with ca.crt, gossip.key, and POD.crt and POD.key for each pod. By default, the chart creates one.
  existingSecret: ""
  hosts: [] # further names by which clients reach the service
  days: 365
  generation: 1 # raise it to renew the certificates; the pods need no restart
  # A secret of type kubernetes.io/tls to show to clients, instead of each node's own certificate.
  httpsSecret: ""

token:
  # A secret whose key "token" has all rights. By default, the chart creates one.
  existingSecret: ""

secrets:
  # A secret of your own, whose keys become files in /etc/assay/secrets, for settings such as smtp_password_file.
  existingSecret: ""

# While it is enabled, no node runs, and a job restores the mirror into the first node's volume.
restore:
  enabled: false
  backup: "" # a backup's name, or latest; default: the mirror's newest state
  lazy: true # false fetches all segments that are not cold, so they must fit that one volume
  extraArgs: [] # for assay restore

service:
  type: ClusterIP
  port: 8080
  annotations: {}
  loadBalancerSourceRanges: []
  externalTrafficPolicy: "" # with Local, the audit log and allowed networks see the client's own address
mysql:
  enabled: false
  port: 3306

clusterDomain: cluster.local
podAnnotations: {}
podLabels: {}
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  fsGroup: 65532
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
extraVolumes: []
extraVolumeMounts: []
