{{- $name := .Release.Name }}
{{- $count := include "martlet.count" . | int -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  annotations:
    martlet/fixed: {{ include "martlet.fixed" . }}
    martlet/members: {{ $count | default (include "martlet.formerCount" .) | quote }}
spec:
  replicas: {{ $count }}
  serviceName: {{ $name }}-members
  # The first start waits for all coordinators.
  podManagementPolicy: Parallel
  # Time for the others to reach a new pod before the next one is replaced.
  minReadySeconds: 10
  selector:
    matchLabels: {{ include "martlet.members" . }}
  template:
    metadata:
      labels: {{- merge (dict "app" $name "part" "member") .Values.podLabels | toYaml | nindent 8 }}
      {{- with .Values.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      # An orderly stop hands mastership over, and lets requests finish.
      terminationGracePeriodSeconds: 45
      {{- include "martlet.podSecurity" . | nindent 6 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.affinity }}
      affinity: {{- toYaml . | nindent 8 }}
      {{- end }}
      topologySpreadConstraints:
        # With one member in each of three zones, any quorum spans two of them, so ha.zone is not needed.
        {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
        - maxSkew: 1
          topologyKey: {{ . }}
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{ include "martlet.members" $ }}
        {{- end }}
      {{- with .Values.initContainers }}
      initContainers: {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: martlet
          {{- include "martlet.container" . | nindent 10 }}
          args:
            - sh
            - -c
            - case " $OFFLINE " in *" ${POD##*-} "*) exec sleep infinity ;; esac; exec martlet server console "$@"
            - sh
            {{- range $key, $value := .Values.settings }}
            - {{ printf "--set=%s=%s" $key (kindIs "float64" $value | ternary (int64 $value) $value | toString) | replace "$" "$$" | quote }}
            {{- end }}
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # From a map, so that a change replaces no pod.
            - name: OFFLINE
              valueFrom: {configMapKeyRef: {name: {{ $name }}-offline, key: pods, optional: true}}
            {{- if eq .Values.mode "cluster" }}
            {{- if .Values.stableAddresses }}
            - name: MEMBERS
              value: $(NAMESPACE).svc.{{ .Values.clusterDomain }}
            # The address of a member's name is that of its service.
            - name: MARTLET_HA_LISTEN_ADDRESS
              value: 0.0.0.0
            {{- else }}
            # The full name stands in the pod's own /etc/hosts, so that it is known before the name server knows it.
            - name: MEMBERS
              value: {{ $name }}-members.$(NAMESPACE).svc.{{ .Values.clusterDomain }}
            {{- end }}
            - name: MARTLET_ORG_NEO4J_SERVER_DATABASE_MODE
              value: HA
            - name: MARTLET_HA_SERVER_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: MARTLET_HA_SERVER
              value: $(POD).$(MEMBERS):6001
            - name: MARTLET_HA_COORDINATOR
              value: auto
            - name: MARTLET_HA_COORDINATORS
              value: {{ range until (int .Values.coordinators) }}{{ if . }},{{ end }}{{ $name }}-{{ . }}.$(MEMBERS):5001{{ end }}
            {{- end }}
            # Routing tables name the address that the driver has used.
            - name: MARTLET_DBMS_ROUTING_DEFAULT_ROUTER
              value: SERVER
            - name: MARTLET_INSTALLATION
              value: {{ $name }}.$(NAMESPACE)
            - name: MARTLET_DBMS_SECURITY_AUTH_ENABLED
              value: "true"
            - name: MARTLET_SECURITY_SECRET_FILE
              value: /secrets/cluster
            - name: NEO4J_AUTH
              valueFrom: {secretKeyRef: {name: {{ include "martlet.secret" . }}, key: auth, optional: true}}
            # Until services no longer send requests here.
            - name: MARTLET_SHUTDOWN_DRAIN
              value: 5s
            {{- if .Values.tls.secret }}
            - name: MARTLET_ORG_NEO4J_SERVER_WEBSERVER_HTTPS_CERT_LOCATION
              value: /tls/tls.crt
            - name: MARTLET_ORG_NEO4J_SERVER_WEBSERVER_HTTPS_KEY_LOCATION
              value: /tls/tls.key
            {{- end }}
            {{- $hasOwnSecret := and .Values.standby.of .Values.standby.secret }}
            {{- with .Values.standby.of }}
            - name: MARTLET_HA_STANDBY_OF
              value: {{ join "," . | quote }}
            - name: MARTLET_HA_STANDBY_NAME
              value: {{ $name }}.$(NAMESPACE)
            {{- end }}
            {{- if $hasOwnSecret }}
            - name: MARTLET_HA_STANDBY_SECRET_FILE
              value: /primary/cluster
            {{- end }}
            {{- with .Values.restore.from }}
            - name: MARTLET_RESTORE_FROM
              value: {{ quote . }}
            {{- end }}
            {{- $isFromBucket := hasPrefix "s3://" .Values.restore.from }}
            {{- $isEncrypted := and $isFromBucket .Values.backup.encryptionSecret }}
            {{- if $isEncrypted }}
            - name: MARTLET_RESTORE_ENCRYPTION_KEY
              value: /encryption/key
            {{- end }}
            {{- with .Values.env }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- if and $isFromBucket .Values.backup.bucketSecret }}
          envFrom:
            - secretRef: {name: {{ .Values.backup.bucketSecret }}}
          {{- end }}
          ports:
            - {name: http, containerPort: 7474}
            - {name: https, containerPort: 7473}
            - {name: bolt, containerPort: 7687}
            - {name: backup, containerPort: 6362}
            - {name: replication, containerPort: 6001}
            - {name: coordinator, containerPort: 5001}
          startupProbe:
            httpGet: {path: /health, port: http}
            periodSeconds: 2
            failureThreshold: {{ div .Values.startupSeconds 2 }}
          livenessProbe:
            httpGet: {path: /health, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            {{- if .Values.standby.of }}
            # A standby is needed most when it has no link.
            httpGet: {path: /hastatus/available, port: http}
            {{- else }}
            httpGet: {path: /hastatus/ready, port: http}
            {{- end }}
            # Longer than an election takes, also with slow disks.
            periodSeconds: 2
            failureThreshold: 4
          resources: {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secrets, mountPath: /secrets, readOnly: true}
            {{- if .Values.tls.secret }}
            - {name: tls, mountPath: /tls, readOnly: true}
            {{- end }}
            {{- if $hasOwnSecret }}
            - {name: primary, mountPath: /primary, readOnly: true}
            {{- end }}
            {{- if .Values.restore.claim }}
            - {name: backups, mountPath: /backups, readOnly: true}
            {{- end }}
            {{- if $isEncrypted }}
            - {name: encryption, mountPath: /encryption, readOnly: true}
            {{- end }}
            {{- with .Values.volumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: secrets
          secret: {secretName: {{ include "martlet.secret" . }}}
        {{- with .Values.tls.secret }}
        - name: tls
          secret: {secretName: {{ . }}}
        {{- end }}
        {{- if $hasOwnSecret }}
        - name: primary
          secret: {secretName: {{ .Values.standby.secret }}, items: [{key: cluster, path: cluster}]}
        {{- end }}
        {{- with .Values.restore.claim }}
        - name: backups
          persistentVolumeClaim: {claimName: {{ . }}, readOnly: true}
        {{- end }}
        {{- if $isEncrypted }}
        - name: encryption
          secret: {secretName: {{ .Values.backup.encryptionSecret }}}
        {{- end }}
        {{- with .Values.volumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  # Kubernetes keeps these claims when their pods go.
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
