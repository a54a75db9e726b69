{{- if .Values.backup.claim }}
apiVersion: batch/v1
kind: CronJob
metadata: {{- include "ringleader.metadata" (list . "-backup" "backup") | nindent 2 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      activeDeadlineSeconds: 43200 # a job that hangs would prevent all later backups
      template:
        metadata:
          labels: {{ include "ringleader.labels" (list . "backup") }}
        spec: {{- include "ringleader.pod" . | nindent 10 }}
          restartPolicy: Never
          automountServiceAccountToken: false
          containers:
            - name: backup
              {{- include "ringleader.container" . | nindent 14 }}
              command: [sh, -ec]
              # Only a verified backup replaces an older backup. The name of the cluster keeps the files of two clusters apart.
              # A manual job may run at the same time, so temporary files of other pods stay until their deadline has passed.
              args:
                - |
                  name=/backups/{{ include "ringleader.cluster" . }}
                  new=$name.new.$HOSTNAME
                  trap 'rm -f "$new"*' EXIT
                  find /backups/ -maxdepth 1 -path "$name.new*" -mmin +720 -delete
                  ringleader backup --config /etc/ringleader/cluster.toml --out "$new"
                  ringleader verify "$new"
                  mv "$new" "$name.$(date +%a).backup"
              resources: {{ toJson .Values.backup.resources }}
              volumeMounts: {{- include "ringleader.mounts" . | nindent 16 }}
                - { name: file, mountPath: /etc/ringleader, readOnly: true }
                - { name: backups, mountPath: /backups }
          volumes: {{- include "ringleader.volumes" . | nindent 12 }}
            {{- include "ringleader.file" . | nindent 12 }}
            - { name: backups, persistentVolumeClaim: { claimName: {{ quote .Values.backup.claim }} } }
{{- end }}
