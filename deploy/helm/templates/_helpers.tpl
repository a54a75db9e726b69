{{/* All names begin with this name, even those of the disks. So the default must never change. */}}
{{- define "ringleader.name" -}}
{{- $name := .Release.Name }}
{{- if .Values.fullnameOverride }}
{{- $name = .Values.fullnameOverride }}
{{- else if .Values.nameOverride }}
{{- $name = print $name "-" .Values.nameOverride }}
{{- end }}
{{- if not (regexMatch "^[a-z]([a-z0-9-]{0,43}[a-z0-9])?$" $name) }}
{{- fail (printf "The name %q must begin with a letter, and have at most 45 small letters, digits and inner dashes. Rename the release, or set fullnameOverride." $name) }}
{{- end }}
{{- $name }}
{{- end }}

{{/* The heap of a proxy gets nearly 60 % of this memory, and must hold 48 values of the largest size. */}}
{{- define "ringleader.sidecarMemory" -}}
{{ max 256 (div (mul 85 (dig "limits" "item_max_bytes" 0 (.Values.settings | default dict) | int64)) 1048576) }}Mi
{{- end }}

{{/* Each installation has its own name, so that a proxy never serves another installation. A name has up to 64 characters. */}}
{{- define "ringleader.cluster" -}}
{{- $name := printf "%s.%s" (include "ringleader.name" .) .Release.Namespace -}}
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
{{ dict "app.kubernetes.io/name" "ringleader" "app.kubernetes.io/instance" (include "ringleader.name" (first .)) "app.kubernetes.io/component" (last .) | toJson }}
{{- end }}

{{- define "ringleader.labels" -}}
{{ merge (include "ringleader.selector" . | fromJson) (first .).Values.labels | toJson }}
{{- end }}

{{/* Takes the context, the end of the name, and a component. */}}
{{- define "ringleader.metadata" -}}
name: {{ include "ringleader.name" (first .) }}{{ index . 1 }}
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
- { name: file, secret: { secretName: {{ include "ringleader.name" . }}, items: [{ key: cluster.toml, path: cluster.toml }] } }
{{- end }}
