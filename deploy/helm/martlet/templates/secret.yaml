{{- if not .Values.auth.existingSecret }}
{{- $installed := dig "data" dict (lookup "v1" "Secret" .Release.Namespace .Release.Name) }}
apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}
  annotations:
    # It belongs to the volumes, which outlast the release.
    helm.sh/resource-policy: keep
data:
  cluster: {{ $installed.cluster | default (randAlphaNum 64 | b64enc) }}
  auth: {{ $installed.auth | default (printf "neo4j/%s" (.Values.auth.password | default (randAlphaNum 24)) | b64enc) }}
{{- end }}
