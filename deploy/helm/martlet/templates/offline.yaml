{{- with .Values.offline }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $.Release.Name }}-offline
data:
  pods: {{ join " " . | quote }}
{{- end }}
