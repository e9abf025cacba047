{{- if eq .Values.mode "cluster" }}
# Nodes are emptied one after the other.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{ include "martlet.members" . }}
{{- end }}
{{- if .Values.networkPolicy.enabled }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
spec:
  podSelector:
    matchLabels: {{ include "martlet.members" . }}
  ingress:
    # Members and backups.
    - from:
        - podSelector:
            matchLabels: {app: {{ .Release.Name }}}
    # Clients, and Prometheus if it runs here.
    - from:
        - podSelector: {}
        {{- with .Values.networkPolicy.clients }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      ports:
        - {port: http}
        - {port: bolt}
        {{- if .Values.tls.secret }}
        - {port: https}
        {{- end }}
    {{- if .Values.standbyLinks.enabled }}
    # Standbys.
    - from: {{- toYaml .Values.standbyLinks.from | nindent 8 }}
      ports:
        - {port: backup}
    {{- end }}
{{- end }}
