{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "ringleader.name" . }}
  namespace: {{ quote .Release.Namespace }}
  labels: {{ merge (include "ringleader.labels" (list . "node") | fromJson) .Values.serviceMonitor.labels | toJson }}
spec:
  selector: { matchLabels: {{ include "ringleader.selector" (list . "node") }} }
  endpoints:
    - port: http
      interval: {{ .Values.serviceMonitor.interval }}
      # The alerts and the dashboard expect one job for each cluster, whose name begins with "ringleader".
      relabelings: [{ action: replace, targetLabel: job, replacement: ringleader-{{ include "ringleader.cluster" . }} }]
{{- end }}
