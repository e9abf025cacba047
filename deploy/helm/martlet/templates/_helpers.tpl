{{- define "martlet.members" -}}
{app: {{ .Release.Name }}, part: member}
{{- end }}

{{- define "martlet.secret" -}}
{{ .Values.auth.existingSecret | default .Release.Name }}
{{- end }}

{{- define "martlet.count" -}}
{{ eq .Values.mode "single" | ternary (min 1 .Values.members) .Values.members | int }}
{{- end }}

{{- /* What follows a pod's name in the name of its member, up to the namespace. */}}
{{- define "martlet.subdomain" -}}
{{ if not .Values.stableAddresses }}.{{ .Release.Name }}-members{{ end }}
{{- end }}

{{- /* The values on which the members' addresses and stores depend. */}}
{{- define "martlet.fixed" -}}
mode={{ .Values.mode }} coordinators={{ .Values.coordinators }} stableAddresses={{ .Values.stableAddresses }} clusterDomain={{ .Values.clusterDomain }}
{{- end }}

{{- /* An annotation of the installed StatefulSet. `helm template` sees none. */}}
{{- define "martlet.installed" -}}
{{ dig "metadata" "annotations" .key "" (lookup "apps/v1" "StatefulSet" .root.Release.Namespace .root.Release.Name) }}
{{- end }}

{{- /* The members that the cluster has had before this change, also while all of them were stopped. */}}
{{- define "martlet.formerCount" -}}
{{ include "martlet.installed" (dict "root" . "key" "martlet/members") | default 0 }}
{{- end }}

{{- define "martlet.podSecurity" -}}
securityContext:
  runAsUser: 10001
  runAsGroup: 10001
  runAsNonRoot: true
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: {type: RuntimeDefault}
# Variables of the services would look like settings.
enableServiceLinks: false
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector: {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{- define "martlet.container" -}}
image: {{ .Values.image.name }}
{{- with .Values.image.pullPolicy }}
imagePullPolicy: {{ . }}
{{- end }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}
