{{- /*
When the count falls, one job moves the databases off the last members before their pods go, and one removes the members afterwards.
If the first fails, so does the upgrade, and all pods stay.
*/}}
{{- $count := include "martlet.count" . | int }}
{{- $former := include "martlet.formerCount" . | int }}
{{- if and (gt $count 0) (lt $count $former) }}
{{- range $job, $hook := dict "move" "pre-upgrade" "remove" "post-upgrade" }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $.Release.Name }}-{{ $job }}
  annotations:
    helm.sh/hook: {{ $hook }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: 0
  template:
    metadata:
      labels: {app: {{ $.Release.Name }}, part: leaving}
    spec:
      restartPolicy: Never
      {{- include "martlet.podSecurity" $ | nindent 6 }}
      containers:
        - name: {{ $job }}
          {{- include "martlet.container" $ | nindent 10 }}
          args:
            - sh
            - -c
            - NEO4J_PASSWORD=${NEO4J_PASSWORD:-${NEO4J_AUTH#neo4j/}} exec martlet "$@"
            - sh
            - cluster
            - retire
            - --from={{ range until $count }}{{ if . }},{{ end }}{{ $.Release.Name }}-{{ . }}{{ include "martlet.subdomain" $ }}:7474{{ end }}
            {{- if eq $job "remove" }}
            - --remove
            {{- end }}
            {{- range untilStep $count $former 1 }}
            - {{ quote . }}
            {{- end }}
          env:
            {{- with $.Values.auth.operatorSecret }}
            - name: NEO4J_USERNAME
              valueFrom: {secretKeyRef: {name: {{ . }}, key: username}}
            - name: NEO4J_PASSWORD
              valueFrom: {secretKeyRef: {name: {{ . }}, key: password}}
            {{- else }}
            - name: NEO4J_AUTH
              valueFrom: {secretKeyRef: {name: {{ include "martlet.secret" $ }}, key: auth}}
            {{- end }}
{{- end }}
{{- end }}
