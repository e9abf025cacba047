# The release's name is that of the service: neo4j://NAME:7687. docs/operating/containers.md has the procedures.

# cluster, or single. It cannot be changed later.
mode: cluster
# Of a cluster. Members join when it grows, and leave once their databases have moved. 0 stops all, and removes nobody.
members: 3
# So many of the first members host a coordinator: 1, 3 or 5. It cannot be changed later.
coordinators: 3
# Gives each member a service, whose address outlasts its pods. It cannot be changed later.
stableAddresses: true
# The numbers of pods that sleep from their next start on, so that their volumes can be repaired.
offline: []
clusterDomain: cluster.local

image:
  name: martlet
  # Empty: Kubernetes' default.
  pullPolicy: ""
  pullSecrets: []

auth:
  # A secret with the key `cluster`, and optionally `auth` as neo4j/PASSWORD. Empty: the chart makes one, and keeps it.
  existingSecret: ""
  # The first one of the user neo4j, for a secret that the chart makes. Empty: a random one.
  password: ""
  # A secret with `username` and `password` of an administrator, for taking members out. Empty: the first password.
  operatorSecret: ""

tls:
  # A secret with tls.crt and tls.key, for HTTPS and Bolt. A renewed one is used without a restart.
  secret: ""

# Martlet's settings by their keys, such as martlet.query.memory: 256M.
settings: {}
# Further variables of the server, as in a pod.
env: []

resources:
  requests: {cpu: 500m, memory: 2Gi}
  # The memory budget is half of this. Without a limit it would be half of the node.
  limits: {memory: 2Gi}
storage:
  size: 20Gi
  # Empty: the default class.
  className: ""
# How long a start may take, with the replay of a log or a restore.
startupSeconds: 1800

service:
  type: ClusterIP
  annotations: {}
networkPolicy:
  enabled: true
  # Clients beside the pods of this namespace, as in the `from` of a policy.
  clients: []
serviceMonitor:
  enabled: false
  labels: {}
  # A secret with `username` and `password` of any user.
  secret: ""

podAnnotations: {}
podLabels: {}
affinity: {}
nodeSelector: {}
tolerations: []
priorityClassName: ""
initContainers: []
volumes: []
volumeMounts: []

backup:
  enabled: false
  schedule: 15 2 * * *
  keep: 7
  # s3://bucket/path. Empty: the volume below.
  bucket: ""
  # That volume also holds the working copy of a backup into a bucket.
  size: 50Gi
  className: ""
  # A secret with variables for the bucket: AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY, AWS_ENDPOINT_URL, AWS_REGION.
  bucketSecret: ""
  # A secret whose `key` has 64 hexadecimal digits, with which a backup in a bucket is encrypted.
  encryptionSecret: ""

# A new installation begins with a backup. It is not read beside data, so these can stay. The secrets of `backup` hold here too.
restore:
  # s3://bucket/path, or a directory in the claim below, such as /backups/daily.
  from: ""
  # Every pod mounts it at /backups. So it must allow several nodes, or the pods must share one until it is taken out again.
  claim: ""

# Makes it a standby of another installation, whose users it gets. After a promotion, take `of` out.
standby:
  # host:port of the backup service of each member of the primary.
  of: []
  # A secret whose key `cluster` is the primary's. Empty: this installation has the same one.
  secret: ""

# At a primary: a service NAME-N-link for the backup port of each member, by which a standby follows it.
standbyLinks:
  enabled: false
  type: LoadBalancer
  annotations: {}
  # Who may reach those ports, as in the `from` of a policy.
  from: []
