{{- $selector := include "ringleader.selector" (list . "node") -}}
# The controller draws the peer secret, and writes the checked file of the nodes into this Secret.
apiVersion: v1
kind: Secret
metadata: {{- include "ringleader.metadata" (list . "" "node") | nindent 2 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {{- include "ringleader.metadata" (list . "" "node") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector: { matchLabels: {{ $selector }} }
---
# Without "replicas", and with OnDelete, applying this StatefulSet ends no pod. The controller adds, replaces and removes the pods.
apiVersion: apps/v1
kind: StatefulSet
metadata: {{- include "ringleader.metadata" (list . "" "node") | nindent 2 }}
  annotations: { ringleader/values: {{ include "ringleader.checksum" . | quote }} }
spec:
  serviceName: {{ include "ringleader.name" . }}
  updateStrategy: { type: OnDelete }
  podManagementPolicy: Parallel
  selector: { matchLabels: {{ $selector }} }
  template:
    metadata:
      labels: {{ include "ringleader.labels" (list . "node") }}
      annotations: {{ merge dict .Values.podAnnotations (dict "prometheus.io/scrape" "true" "prometheus.io/port" "13211") | toJson }}
    spec: {{- include "ringleader.pod" . | nindent 6 }}
      automountServiceAccountToken: false
      # Both rules are only preferences. A strict rule could keep a restarted pod away from the only machine that has its disk.
      {{- $apart := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (fromJson $selector)) }}
      {{- $preferred := dict "preferredDuringSchedulingIgnoredDuringExecution" (list (dict "weight" 100 "podAffinityTerm" $apart)) }}
      affinity: {{ merge (deepCopy .Values.affinity) (dict "podAntiAffinity" $preferred) | toJson }}
      topologySpreadConstraints:
        {{- range .Values.topologySpreadConstraints }}
        - {{ toJson . }}
        {{- else }}
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: {{ $selector }} }
        {{- end }}
      containers:
        - name: ringleader
          {{- include "ringleader.container" . | nindent 10 }}
          command: [sh, -c, "exec ringleader serve --config /etc/ringleader/cluster.toml --node $((${HOSTNAME##*-} + 1)){{ if eq (toString .Values.order) "key" }} --order=key{{ end }}"]
          ports:
            - { name: client, containerPort: 11211 }
            - { name: peer, containerPort: 12211 }
            - { name: http, containerPort: 13211 }
          # The node serves on until Kubernetes sends new clients to other pods.
          lifecycle: { preStop: { exec: { command: [sleep, "10"] } } }
          # Until the replicas are caught up, the budget allows no other eviction. The probe must not end the pod meanwhile.
          startupProbe: { httpGet: { path: /caughtupz, port: http }, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 10000000 }
          livenessProbe: { httpGet: { path: /livez, port: http }, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /readyz, port: http }, periodSeconds: 2, timeoutSeconds: 2 }
          resources: {{ toJson .Values.resources }}
          volumeMounts: {{- include "ringleader.mounts" . | nindent 12 }}
            - { name: file, mountPath: /etc/ringleader, readOnly: true }
            - { name: data, mountPath: /var/lib/ringleader }
      volumes: {{- include "ringleader.volumes" . | nindent 8 }}
        {{- include "ringleader.file" . | nindent 8 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: {{ quote .Values.storage.size }} } }
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
