# A backup of all databases every night; the last seven are kept.
# Made from deploy/helm/ by tools/generate/kubernetes. docs/operating/containers.md says how to use it.

apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: martlet-backups
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 50Gi}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: martlet-backup
spec:
  schedule: "15 2 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata:
          labels: {app: martlet, part: backup}
        spec:
          restartPolicy: Never
          securityContext:
            runAsUser: 10001
            runAsGroup: 10001
            runAsNonRoot: true
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: {type: RuntimeDefault}
          # Variables of the services would look like settings.
          enableServiceLinks: false
          containers:
            - name: backup
              image: martlet
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
              args:
                - backup
                - --all-databases
                - --incremental
                - --fallback-full
                - --keep=7
                - --from=ha://martlet-0.martlet-members,martlet-1.martlet-members,martlet-2.martlet-members
                - --to=/backups/daily
                - --secret-file=/secrets/cluster
              volumeMounts:
                - {name: backups, mountPath: /backups}
                - {name: secrets, mountPath: /secrets, readOnly: true}
          volumes:
            - name: secrets
              secret: {secretName: martlet}
            - name: backups
              persistentVolumeClaim: {claimName: martlet-backups}
