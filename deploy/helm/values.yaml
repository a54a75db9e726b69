# docs/kubernetes.md explains how to install and change a cluster.

nodes: 3 # 3 to 64. In three zones, only a multiple of three adds memory
partitions: 16 # choose 1 if the cluster stays at three nodes, or 64 if it may grow beyond six
allowOutage: false # lets you multiply the partitions, or switch settings.cluster.partition_keys on. Clients without a sidecar lose their connections
order: connection # for nodes and sidecars. With "key", pipelines are faster, but keep only the order for each key; see docs/guarantees.md

# The tables of docs/configuration.md. The chart writes the name, the secret, the version of the ring and the nodes.
settings:
  cluster:
    replicas: 3
    allow_proxies: true
  ring:
    load_factor: 1.0

# The objects and disks are named RELEASE, unless you choose a name. Another name means another, empty cluster.
nameOverride: "" # gives the name RELEASE-nameOverride
fullnameOverride: "" # the whole name
# enabled: true # only for the "condition" of a parent chart

image:
  repository: ringleader
  tag: "" # by default, the release of this chart
  pullPolicy: IfNotPresent
imagePullSecrets: [] # such as [{ name: registry }]

resources: # of each node
  requests: { cpu: 1 }
  limits: { memory: 2Gi } # 2.5 times the size of the node's items
storage: # to change it, see "Larger disks" in docs/kubernetes.md
  size: 10Gi # 4 times the size of the node's items, or 5 times with one partition
  className: "" # by default, the default class

usersSecret: "" # requires logins: the name of your Secret, whose key "users" has one user:password in each line
sidecar:
  trustLocalClients: false # with usersSecret: the sidecar in the notes logs in for its application

# For all pods.
nodeSelector: {}
tolerations: []
priorityClassName: ""
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 10001
  runAsGroup: 10001
  # At each start, Kubernetes opens the files to this group, so you can change runAsUser.
  # But hostPath and most NFS volumes ignore fsGroup. On them, give the files to runAsUser yourself.
  fsGroup: 10001
labels: {} # also for all other objects

# For the pods of nodes. Without values, the pods prefer different machines and zones.
affinity: {}
topologySpreadConstraints: []
podAnnotations: {}

controller:
  readZones: true # needs a ClusterRole. With false, the names of the machines are the zones of the ring
  resources:
    requests: { cpu: 50m }
    limits: { memory: 256Mi }

backup:
  claim: "" # the name of your PersistentVolumeClaim; it keeps the last backup of each day of the week
  schedule: "17 3 * * *"
  resources:
    requests: { cpu: 100m }
    limits: { memory: 512Mi }

serviceMonitor: # needs the Prometheus Operator
  enabled: false
  interval: 30s
  labels: {}

networkPolicy: # only nodes may reach the peer port. The lists are like "from" in a NetworkPolicy; an empty list admits everybody
  enabled: false
  clients: []
  monitoring: []
