{{- $selector := include "ringleader.selector" (list . "node") -}}
# Each node has a name even before it is ready, because the nodes must find each other first.
apiVersion: v1
kind: Service
metadata: {{- include "ringleader.metadata" (list . "" "node") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ $selector }}
  ports:
    - { name: client, port: 11211 }
    - { name: peer, port: 12211 }
    - { name: http, port: 13211 }
---
# For proxies and clients: any node that serves.
apiVersion: v1
kind: Service
metadata: {{- include "ringleader.metadata" (list . "-client" "client") | nindent 2 }}
spec:
  selector: {{ $selector }}
  ports: [{ name: client, port: 11211 }]
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {{- include "ringleader.metadata" (list . "" "node") | nindent 2 }}
spec:
  podSelector: { matchLabels: {{ $selector }} }
  policyTypes: [Ingress]
  ingress:
    - from: [{ podSelector: { matchLabels: {{ $selector }} } }]
    - ports: [{ port: 11211 }]
      from:
        - podSelector: { matchLabels: {{ include "ringleader.selector" (list . "controller") }} }
        - podSelector: { matchLabels: {{ include "ringleader.selector" (list . "backup") }} }
    - ports: [{ port: 11211 }]
      from: {{ toJson .Values.networkPolicy.clients }}
    - ports: [{ port: 13211 }]
      from: {{ toJson .Values.networkPolicy.monitoring }}
{{- end }}
