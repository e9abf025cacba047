{{- $count := include "martlet.count" . | int }}
{{- if and (eq .Values.mode "cluster") (gt $count 0) (lt $count (int .Values.coordinators)) }}
{{- fail (printf "members=%d would stop some of the %v coordinators: take at least as many, or 0" $count .Values.coordinators) }}
{{- end }}
{{- $fixed := include "martlet.installed" (dict "root" . "key" "martlet/fixed") }}
{{- if and $fixed (ne $fixed (include "martlet.fixed" .)) }}
{{- fail (printf "this installation has %s, which cannot be changed: restore a backup into a new one" $fixed) }}
{{- end }}
{{- $former := include "martlet.formerCount" . | int }}
{{- $running := dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name) | int }}
{{- if and (gt $count 0) (lt $count $former) (lt $running $former) }}
{{- fail (printf "members can leave only while all run: first set members=%d" $former) }}
{{- end }}
{{- if and .Values.serviceMonitor.enabled (not .Values.serviceMonitor.secret) }}
{{- fail "metrics take a login: name serviceMonitor.secret" }}
{{- end }}
{{- if and .Values.standbyLinks.enabled .Values.networkPolicy.enabled (not .Values.standbyLinks.from) }}
{{- fail "the network policy would let no standby in: name its addresses in standbyLinks.from" }}
{{- end }}
{{- if and .Values.standby.of (gt $count 0) (lt $count $former) }}
{{- fail "members cannot leave a standby: promote it first, or install a smaller one" }}
{{- end }}
