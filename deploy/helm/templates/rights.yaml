{{- $set := include "ringleader.name" . }}
{{- $metadata := include "ringleader.metadata" (list . "-controller" "controller") | nindent 2 }}
{{- $account := dict "kind" "ServiceAccount" "name" (print $set "-controller") "namespace" .Release.Namespace }}
{{- $pods := list }}
{{- range until 64 }}{{ $pods = append $pods (printf "%s-%d" $set .) }}{{ end -}}
apiVersion: v1
kind: ServiceAccount
metadata: {{- $metadata }}
---
# The controller has rights only for the objects of this release, and none for disks.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {{- $metadata }}
rules:
  - { apiGroups: [apps], resources: [statefulsets], verbs: [get, patch], resourceNames: [{{ $set }}] }
  - { apiGroups: [""], resources: [secrets], verbs: [get, patch], resourceNames: [{{ $set }}] }
  - { apiGroups: [""], resources: [pods], verbs: [get, delete], resourceNames: {{ toJson $pods }} }
  - { apiGroups: [""], resources: [pods/eviction], verbs: [create], resourceNames: {{ toJson $pods }} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {{- $metadata }}
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $account.name }} }
subjects: [{{ toJson $account }}]
{{- if .Values.controller.readZones }}
{{- $name := print "ringleader." (include "ringleader.cluster" .) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: { name: {{ $name }}, labels: {{ include "ringleader.labels" (list . "controller") }} }
rules: [{ apiGroups: [""], resources: [nodes], verbs: [get, list] }]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: { name: {{ $name }}, labels: {{ include "ringleader.labels" (list . "controller") }} }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: {{ $name }} }
subjects: [{{ toJson $account }}]
{{- end }}
