{{/* Each installation has its own name, so that a proxy never serves another installation. A name has up to 64 characters. */}}
{{- define "ringleader.cluster" -}}
{{- $name := printf "%s.%s" .Release.Name .Release.Namespace -}}
{{- if le (len $name) 64 }}{{ $name }}{{ else }}{{ trunc 55 $name }}-{{ sha256sum $name | trunc 8 }}{{ end -}}
{{- end }}

{{- define "ringleader.checksum" -}}
{{ list .Values .Chart.Version .Chart.AppVersion | toJson | sha256sum }}
{{- end }}

{{/* The settings as TOML, whose values look like JSON. */}}
{{- define "ringleader.settings" -}}
cluster.name = {{ include "ringleader.cluster" . | quote }}
cluster.partitions = {{ .Values.partitions }}
{{- if .Values.usersSecret }}
cluster.auth_file = "/etc/ringleader-users/users"
{{- end }}
{{- range $table, $keys := .Values.settings }}
{{- range $key, $value := $keys }}
{{- if not (kindIs "invalid" $value) }}
{{ $table }}.{{ $key }} = {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}
{{ end }}

{{/* These two take the context and a component. No label has a version, because a changed label replaces the pods. */}}
{{- define "ringleader.selector" -}}
{{ dict "app.kubernetes.io/name" "ringleader" "app.kubernetes.io/instance" (first .).Release.Name "app.kubernetes.io/component" (last .) | toJson }}
{{- end }}

{{- define "ringleader.labels" -}}
{{ merge (include "ringleader.selector" . | fromJson) (first .).Values.labels | toJson }}
{{- end }}

{{/* Takes the context, the end of the name, and a component. */}}
{{- define "ringleader.metadata" -}}
name: {{ (first .).Release.Name }}{{ index . 1 }}
namespace: {{ quote (first .).Release.Namespace }}
labels: {{ include "ringleader.labels" . }}
{{- end }}

{{- define "ringleader.pod" -}}
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
{{- range $key, $value := pick .Values "imagePullSecrets" "nodeSelector" "tolerations" "priorityClassName" }}
{{- if $value }}
{{ $key }}: {{ toJson $value }}
{{- end }}
{{- end }}
{{- end }}

{{- define "ringleader.container" -}}
image: {{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  runAsNonRoot: true
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: { drop: [ALL] }
  seccompProfile: { type: RuntimeDefault }
{{- end }}

{{- define "ringleader.volumes" -}}
- { name: tmp, emptyDir: {} }
{{- with .Values.usersSecret }}
- { name: users, secret: { secretName: {{ quote . }} } }
{{- end }}
{{- end }}

{{- define "ringleader.mounts" -}}
- { name: tmp, mountPath: /tmp }
{{- if .Values.usersSecret }}
- { name: users, mountPath: /etc/ringleader-users, readOnly: true }
{{- end }}
{{- end }}

{{/* A pod with this volume waits until the controller has written the file. */}}
{{- define "ringleader.file" -}}
- { name: file, secret: { secretName: {{ .Release.Name }}, items: [{ key: cluster.toml, path: cluster.toml }] } }
{{- end }}
