# With these values, the chart renders all its objects, and the settings in every-value.toml.
nodes: 6
partitions: 64
allowOutage: true
order: key
settings:
  cluster: { partition_keys: true, reads: local, refuse_flush_all: true }
  ring: { load_factor: 1.25 }
  limits: { memory_bytes: 1073741824 }
  cache: { prefixes: ["pages:", "<a>$(b)\""] }
imagePullSecrets: [{ name: registry }]
storage: { className: fast }
usersSecret: users
sidecar: { trustLocalClients: true }
nodeSelector: { pool: data }
tolerations: [{ key: data, operator: Exists }]
priorityClassName: high
labels: { team: shop }
affinity:
  nodeAffinity:
    requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions: [{ key: ssd, operator: Exists }] }] }
topologySpreadConstraints: [{ topologyKey: rack, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { team: shop } } }]
podAnnotations: { owner: ann }
backup: { claim: backups }
serviceMonitor: { enabled: true, labels: { release: prometheus } }
networkPolicy: { enabled: true, clients: [{ namespaceSelector: { matchLabels: { team: shop } } }] }
