# Any change of the values replaces this pod, and the new pod is ready when the cluster has these values. So Helm and kubectl
# can both wait for a change, without a hook.
apiVersion: apps/v1
kind: Deployment
metadata: {{- include "ringleader.metadata" (list . "-controller" "controller") | nindent 2 }}
spec:
  replicas: 1
  strategy: { type: Recreate }
  progressDeadlineSeconds: 86400
  selector: { matchLabels: {{ include "ringleader.selector" (list . "controller") }} }
  template:
    metadata:
      labels: {{ include "ringleader.labels" (list . "controller") }}
    spec: {{- include "ringleader.pod" . | nindent 6 }}
      serviceAccountName: {{ include "ringleader.name" . }}-controller
      containers:
        - name: controller
          {{- include "ringleader.container" . | nindent 10 }}
          args:
            - controller
            - --release={{ include "ringleader.name" . }}
            - --namespace={{ .Release.Namespace }}
            - --checksum={{ include "ringleader.checksum" . }}
            - --nodes={{ .Values.nodes }}
            - --settings={{ include "ringleader.settings" . | b64enc }}
            - --read-zones={{ .Values.controller.readZones }}
            {{- if .Values.allowOutage }}
            - --allow-outage
            {{- end }}
          readinessProbe: { exec: { command: [test, -e, /tmp/ready] }, periodSeconds: 2, timeoutSeconds: 5 }
          resources: {{ toJson .Values.controller.resources }}
          volumeMounts: {{- include "ringleader.mounts" . | nindent 12 }}
      volumes: {{- include "ringleader.volumes" . | nindent 8 }}
