{{- if .Values.backup.enabled }}
{{- $name := .Release.Name }}
{{- $backup := .Values.backup }}
{{- $isCluster := eq .Values.mode "cluster" }}
{{- $isEncrypted := and $backup.bucket $backup.encryptionSecret -}}
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $name }}-backups
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  {{- with $backup.className }}
  storageClassName: {{ . }}
  {{- end }}
  resources:
    requests: {storage: {{ $backup.size }}}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
spec:
  schedule: {{ quote $backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata:
          labels: {app: {{ $name }}, part: backup}
        spec:
          restartPolicy: Never
          {{- include "martlet.podSecurity" . | nindent 10 }}
          containers:
            - name: backup
              {{- include "martlet.container" . | nindent 14 }}
              args:
                - backup
                - --all-databases
                - --incremental
                - --fallback-full
                - --keep={{ $backup.keep }}
                - --from={{ ternary "ha" "single" $isCluster }}://
                  {{- range until (ternary .Values.coordinators 1 $isCluster | int) }}
                  {{- if . }},{{ end }}{{ $name }}-{{ . }}{{ include "martlet.subdomain" $ }}
                  {{- end }}
                - --to={{ $backup.bucket | default "/backups/daily" }}
                - --secret-file=/secrets/cluster
                {{- if $backup.bucket }}
                - --work-dir=/backups/work
                {{- end }}
                {{- if $isEncrypted }}
                - --encryption-key=/encryption/key
                {{- end }}
              {{- with $backup.bucketSecret }}
              envFrom:
                - secretRef: {name: {{ . }}}
              {{- end }}
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: secrets, mountPath: /secrets, readOnly: true}
                {{- if $isEncrypted }}
                - {name: encryption, mountPath: /encryption, readOnly: true}
                {{- end }}
          volumes:
            - name: secrets
              secret: {secretName: {{ include "martlet.secret" . }}}
            - name: backups
              persistentVolumeClaim: {claimName: {{ $name }}-backups}
            {{- if $isEncrypted }}
            - name: encryption
              secret: {secretName: {{ $backup.encryptionSecret }}}
            {{- end }}
{{- end }}
