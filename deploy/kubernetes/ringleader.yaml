# A cluster of three nodes: kubectl apply -f ringleader.yaml
# Before that: push the image, and put a name and a long random peer_secret into the configuration.
# Prefer the chart in deploy/helm. The README.md beside this file names two faults of this manifest, and has the steps for each change.
apiVersion: v1
kind: Secret
metadata:
  name: ringleader
  labels: { app: ringleader }
stringData:
  cluster.toml: |
    [cluster]
    name = "NAME ME" # such as "shop-staging". No other cluster may have this name, and it never changes
    partitions = 16
    replicas = 3
    peer_secret = "CHANGE ME" # at least 16 random characters; no node starts with this
    # allow_proxies = true # for sidecar.yaml

    [[node]]
    id = 1
    client = "ringleader-0.ringleader:11211"
    peer = "ringleader-0.ringleader:12211"
    client_listen = "[::]:11211"
    peer_listen = "[::]:12211"
    http = "[::]:13211"
    data = "/var/lib/ringleader/data"

    [[node]]
    id = 2
    client = "ringleader-1.ringleader:11211"
    peer = "ringleader-1.ringleader:12211"
    client_listen = "[::]:11211"
    peer_listen = "[::]:12211"
    http = "[::]:13211"
    data = "/var/lib/ringleader/data"

    [[node]]
    id = 3
    client = "ringleader-2.ringleader:11211"
    peer = "ringleader-2.ringleader:12211"
    client_listen = "[::]:11211"
    peer_listen = "[::]:12211"
    http = "[::]:13211"
    data = "/var/lib/ringleader/data"
---
# Names for single nodes, also before they are ready: they have to find each other to become so.
apiVersion: v1
kind: Service
metadata:
  name: ringleader
  labels: { app: ringleader }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: ringleader }
  ports:
    - { name: client, port: 11211 }
    - { name: peer, port: 12211 }
    - { name: http, port: 13211 }
---
# For clients: any node that serves.
apiVersion: v1
kind: Service
metadata:
  name: ringleader-client
  labels: { app: ringleader }
spec:
  selector: { app: ringleader }
  ports:
    - { name: client, port: 11211 }
---
# Evictions, for example by "kubectl drain", take away at most one node at a time. Updates of the StatefulSet ignore this budget.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ringleader
  labels: { app: ringleader }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: ringleader }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ringleader
  labels: { app: ringleader }
spec:
  serviceName: ringleader
  replicas: 3 # as many as there are in the configuration. To change it, see README.md
  updateStrategy: { type: RollingUpdate } # without this line, Kubernetes adds fields that OnDelete does not allow
  podManagementPolicy: Parallel # a new cluster begins to serve when all nodes are there
  selector:
    matchLabels: { app: ringleader }
  template:
    metadata:
      labels: { app: ringleader }
      annotations:
        prometheus.io/scrape: "true"
        prometheus.io/port: "13211"
    spec:
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity: # two replicas on one machine would fail together
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app: ringleader }
      containers:
        - name: ringleader
          image: ringleader:1.4.0
          command: ["/bin/sh", "-c"]
          # ringleader-0 is node 1
          args: ["exec ringleader serve --config /etc/ringleader/cluster.toml --node $((${HOSTNAME##*-} + 1))"]
          env:
            - { name: RINGLEADER_LOG_FORMAT, value: json }
          # The node serves on until Kubernetes has told all machines to send new clients to other pods. During an update, the node
          # that was replaced before gets its leaderships back meanwhile. (Older versions of Kubernetes ignore minReadySeconds with Parallel.)
          lifecycle:
            preStop:
              exec: { command: ["sleep", "10"] }
          ports:
            - { name: client, containerPort: 11211 }
            - { name: peer, containerPort: 12211 }
            - { name: http, containerPort: 13211 }
          # A pod is not ready until its replicas are caught up. Until then, no other pod is evicted, and an update that has
          # replaced this pod does not replace the next pod. The probe must not end the pod meanwhile, so it gives up only after a year.
          startupProbe:
            httpGet: { path: /caughtupz, port: http }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 6307200
          livenessProbe:
            httpGet: { path: /livez, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: { cpu: "1", memory: 2Gi }
            limits: { memory: 2Gi } # the heap takes 60 % of it
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: ["ALL"] }
          volumeMounts:
            - { name: data, mountPath: /var/lib/ringleader }
            - { name: configuration, mountPath: /etc/ringleader, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - name: configuration
          secret: { secretName: ringleader }
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests: { storage: 10Gi }
