apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{ include "martlet.members" . }}
  ports:
    - {name: http, port: 7474, targetPort: http}
    - {name: bolt, port: 7687, targetPort: bolt}
    {{- if .Values.tls.secret }}
    - {name: https, port: 7473, targetPort: https}
    {{- end }}
---
# Leads to every pod at all times, for reads that must go on without a quorum.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-reads
  labels: {app: {{ .Release.Name }}, part: reads}
spec:
  publishNotReadyAddresses: true
  selector: {{ include "martlet.members" . }}
  ports:
    - {name: http, port: 7474, targetPort: http}
    - {name: bolt, port: 7687, targetPort: bolt}
---
# Gives each pod a name, from the start on.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-members
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{ include "martlet.members" . }}
  ports:
    - {name: replication, port: 6001}
{{- if .Values.stableAddresses }}
{{- range until (include "martlet.count" . | int | default (include "martlet.formerCount" . | int)) }}
---
# Its address outlasts the pod, so a name server's cache never has a wrong one.
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-{{ . }}
spec:
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: {{ $.Release.Name }}-{{ . }}}
  ports:
    - {name: http, port: 7474}
    - {name: https, port: 7473}
    - {name: bolt, port: 7687}
    - {name: backup, port: 6362}
    - {name: replication, port: 6001}
    - {name: coordinator, port: 5001}
{{- end }}
{{- end }}
{{- if .Values.standbyLinks.enabled }}
{{- range until (include "martlet.count" . | int | default (include "martlet.formerCount" . | int)) }}
---
# A standby has a link to each member.
apiVersion: v1
kind: Service
metadata:
  name: {{ $.Release.Name }}-{{ . }}-link
  {{- with $.Values.standbyLinks.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $.Values.standbyLinks.type }}
  publishNotReadyAddresses: true
  selector: {statefulset.kubernetes.io/pod-name: {{ $.Release.Name }}-{{ . }}}
  ports:
    - {name: backup, port: 6362}
{{- end }}
{{- end }}
{{- if .Values.serviceMonitor.enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels: {{- toYaml .Values.serviceMonitor.labels | nindent 4 }}
spec:
  selector:
    matchLabels: {app: {{ .Release.Name }}, part: reads}
  endpoints:
    - port: http
      basicAuth:
        username: {name: {{ .Values.serviceMonitor.secret }}, key: username}
        password: {name: {{ .Values.serviceMonitor.secret }}, key: password}
{{- end }}
