# A cluster of three.
# Made from deploy/helm/ by tools/generate/kubernetes. docs/operating/containers.md says how to use it.

apiVersion: v1
kind: Service
metadata:
  name: martlet
spec:
  type: ClusterIP
  selector: {app: martlet, part: member}
  ports:
    - {name: http, port: 7474, targetPort: http}
    - {name: bolt, port: 7687, targetPort: bolt}
---
# Leads to every pod at all times, for reads that must go on without a quorum.
apiVersion: v1
kind: Service
metadata:
  name: martlet-reads
  labels: {app: martlet, part: reads}
spec:
  publishNotReadyAddresses: true
  selector: {app: martlet, part: member}
  ports:
    - {name: http, port: 7474, targetPort: http}
    - {name: bolt, port: 7687, targetPort: bolt}
---
# Gives each pod a name, from the start on.
apiVersion: v1
kind: Service
metadata:
  name: martlet-members
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: martlet, part: member}
  ports:
    - {name: replication, port: 6001}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: martlet
  annotations:
    martlet/fixed: mode=cluster coordinators=3 stableAddresses=false clusterDomain=cluster.local
    martlet/members: "3"
spec:
  replicas: 3
  serviceName: martlet-members
  # The first start waits for all coordinators.
  podManagementPolicy: Parallel
  # Time for the others to reach a new pod before the next one is replaced.
  minReadySeconds: 10
  selector:
    matchLabels: {app: martlet, part: member}
  template:
    metadata:
      labels:
        app: martlet
        part: member
    spec:
      # An orderly stop hands mastership over, and lets requests finish.
      terminationGracePeriodSeconds: 45
      securityContext:
        runAsUser: 10001
        runAsGroup: 10001
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      # Variables of the services would look like settings.
      enableServiceLinks: false
      topologySpreadConstraints:
        # With one member in each of three zones, any quorum spans two of them, so ha.zone is not needed.
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: martlet, part: member}
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: martlet, part: member}
      containers:
        - name: martlet
          image: martlet
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          args:
            - sh
            - -c
            - case " $OFFLINE " in *" ${POD##*-} "*) exec sleep infinity ;; esac; exec martlet server console "$@"
            - sh
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # From a map, so that a change replaces no pod.
            - name: OFFLINE
              valueFrom: {configMapKeyRef: {name: martlet-offline, key: pods, optional: true}}
            # The full name stands in the pod's own /etc/hosts, so that it is known before the name server knows it.
            - name: MEMBERS
              value: martlet-members.$(NAMESPACE).svc.cluster.local
            - name: MARTLET_ORG_NEO4J_SERVER_DATABASE_MODE
              value: HA
            - name: MARTLET_HA_SERVER_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: MARTLET_HA_SERVER
              value: $(POD).$(MEMBERS):6001
            - name: MARTLET_HA_COORDINATOR
              value: auto
            - name: MARTLET_HA_COORDINATORS
              value: martlet-0.$(MEMBERS):5001,martlet-1.$(MEMBERS):5001,martlet-2.$(MEMBERS):5001
            # Routing tables name the address that the driver has used.
            - name: MARTLET_DBMS_ROUTING_DEFAULT_ROUTER
              value: SERVER
            - name: MARTLET_INSTALLATION
              value: martlet.$(NAMESPACE)
            - name: MARTLET_DBMS_SECURITY_AUTH_ENABLED
              value: "true"
            - name: MARTLET_SECURITY_SECRET_FILE
              value: /secrets/cluster
            - name: NEO4J_AUTH
              valueFrom: {secretKeyRef: {name: martlet, key: auth, optional: true}}
            # Until services no longer send requests here.
            - name: MARTLET_SHUTDOWN_DRAIN
              value: 5s
            - name: MARTLET_HA_PROTOCOL_VERSION
              value: "6"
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
            failureThreshold: 900
          livenessProbe:
            httpGet: {path: /health, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /hastatus/ready, port: http}
            # Longer than an election takes, also with slow disks.
            periodSeconds: 2
            failureThreshold: 4
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 2Gi
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secrets, mountPath: /secrets, readOnly: true}
      volumes:
        - name: secrets
          secret: {secretName: martlet}
  # Kubernetes keeps these claims when their pods go.
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: martlet
spec:
  podSelector:
    matchLabels: {app: martlet, part: member}
  ingress:
    # Members and backups.
    - from:
        - podSelector:
            matchLabels: {app: martlet}
    # Clients, and Prometheus if it runs here.
    - from:
        - podSelector: {}
      ports:
        - {port: http}
        - {port: bolt}
---
# Nodes are emptied one after the other.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: martlet
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: martlet, part: member}
