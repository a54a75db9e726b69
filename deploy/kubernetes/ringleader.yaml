# A cluster of three nodes: kubectl apply -f ringleader.yaml
# Before that: push the image, and put a long random peer_secret into the configuration.
#
# From three nodes to five:
#   1. In this file, add a [[node]] with id 4 and one with id 5, write "[ring]" and "version = 2" (each change needs a higher version), and
#      change "replicas: 3" of the StatefulSet to 5. kubectl apply -f ringleader.yaml
#   2. When the new pods run: kubectl exec ringleader-4 -- ringleader apply --wait /etc/ringleader/cluster.toml
#      The names of the new pods may be unknown for 30 s. If the command refuses for this reason, it has changed nothing: repeat it.
#
# From five nodes to three, in the other order, because the data has to leave the pods before they end:
#   1. Copy the configuration below (cluster.toml) to a file of its own, three.toml. In it, remove the nodes 5 and 4, and raise the version.
#      Leave ringleader.yaml as it is: if a pod restarts now, it still has to find its own node in the configuration.
#   2. kubectl exec -i ringleader-0 -- ringleader apply --wait /dev/stdin <three.toml
#   3. Change the configuration below in the same way, and "replicas: 5" to 3. kubectl apply -f ringleader.yaml
#   4. kubectl delete pvc data-ringleader-3 data-ringleader-4
#
# A rollout waits only for the pods that it has replaced, so it may stop a second node while another node is down. Before
# "kubectl rollout restart", or any change of the pods, this command must exit with 0 and say that all replicas are in step:
#   kubectl exec ringleader-0 -- ringleader status --config /etc/ringleader/cluster.toml
# To be safe even if a node fails during the rollout, change the updateStrategy below to "{ type: OnDelete }". Then delete one pod
# after the other, and repeat the command before each pod. If the StatefulSet was created without an updateStrategy, first run:
#   kubectl patch statefulset ringleader -p '{"spec": {"updateStrategy": {"type": "OnDelete", "rollingUpdate": null}}}'
#
# Before you apply a new image, ask the program in the NEW image, because only it knows how much heap it needs. Go on only if it exits
# with 0.
#   kubectl exec ringleader-0 -- cat /etc/ringleader/cluster.toml | kubectl run upgrade -i --rm --restart=Never --image=NEW \
#     --override-type=strategic --overrides='{"spec": {"containers": [{"name": "upgrade", "securityContext": {"runAsNonRoot": true,
#       "allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}, "seccompProfile": {"type": "RuntimeDefault"}}}]}}' \
#     -- sh -c 'cat >/tmp/cluster.toml && ringleader status --upgrade --config /tmp/cluster.toml'
#
# A container that ends again and again with exit code 3 has a broken disk, a bug, or too little memory. The end of its log says which.
# Only if the disk is broken, replace the disk:
#   kubectl delete pvc data-ringleader-N --wait=false; kubectl delete pod ringleader-N
apiVersion: v1
kind: Secret
metadata:
  name: ringleader
  labels: { app: ringleader }
stringData:
  cluster.toml: |
    [cluster]
    name = "ringleader"
    partitions = 16
    replicas = 3
    peer_secret = "CHANGE ME" # at least 16 random characters; no node starts with this
    # allow_proxies = true # for sidecar.yaml

    [[node]]
    id = 1
    client = "ringleader-0.ringleader:11211"
    peer = "ringleader-0.ringleader:12211"
    client_listen = "0.0.0.0:11211"
    peer_listen = "0.0.0.0:12211"
    http = "0.0.0.0:13211"
    data = "/var/lib/ringleader/data"

    [[node]]
    id = 2
    client = "ringleader-1.ringleader:11211"
    peer = "ringleader-1.ringleader:12211"
    client_listen = "0.0.0.0:11211"
    peer_listen = "0.0.0.0:12211"
    http = "0.0.0.0:13211"
    data = "/var/lib/ringleader/data"

    [[node]]
    id = 3
    client = "ringleader-2.ringleader:11211"
    peer = "ringleader-2.ringleader:12211"
    client_listen = "0.0.0.0:11211"
    peer_listen = "0.0.0.0:12211"
    http = "0.0.0.0:13211"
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
  replicas: 3 # as many as there are in the configuration. To change it, see above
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
          image: ringleader:0.10.0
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
