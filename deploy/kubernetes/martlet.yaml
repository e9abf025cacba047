# A cluster of three:
#
#     openssl rand -hex 32 | kubectl create secret generic martlet --from-file=cluster=/dev/stdin      # once
#     kubectl apply -f deploy/kubernetes/martlet.yaml
#
# Needs Kubernetes 1.28 or later, and the image of docker/Dockerfile under a name that the nodes can pull (image, below).
# Clients within the namespace use http://martlet:7474 and neo4j://martlet:7687. Every member takes writes and passes them on to
# the master. From outside: kubectl port-forward service/martlet 7474 7687. For a load balancer, give that service
# `type: LoadBalancer`, and add the clients' `ipBlock` to the policy at the end, which keeps others out.
#
# A pod is ready while it is in touch with a master. So after the loss of a quorum, that service takes no new connections.
# martlet-reads leads to every pod at all times: use it for reads that must go on then.
#
# Clients log in as neo4j. A key `auth` in the secret, neo4j/PASSWORD, gives the first password. Without it one member makes a
# password, says so in its log, and has it in /data/graph.db.password.
#
# For more than three members apply a second StatefulSet: a copy with another name, with `ordinals: {start: 3}` in its spec, and
# without MARTLET_HA_COORDINATOR.

apiVersion: v1
kind: Service
metadata:
  name: martlet
spec:
  selector: {app: martlet, part: member}
  ports:
    - {name: http, port: 7474, targetPort: http}
    - {name: bolt, port: 7687, targetPort: bolt}
---
apiVersion: v1
kind: Service
metadata:
  name: martlet-reads
spec:
  publishNotReadyAddresses: true
  selector: {app: martlet, part: member}
  ports:
    - {name: http, port: 7474, targetPort: http}
    - {name: bolt, port: 7687, targetPort: bolt}
---
# Gives each member a name, from the start on.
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
spec:
  replicas: 3
  serviceName: martlet-members
  # The first start waits for all coordinators.
  podManagementPolicy: Parallel
  # Time for a member to count again before the next one is replaced.
  minReadySeconds: 10
  selector:
    matchLabels: {app: martlet, part: member}
  template:
    metadata:
      labels: {app: martlet, part: member}
    spec:
      # An orderly stop hands mastership over, and lets requests finish.
      terminationGracePeriodSeconds: 45
      # Variables of the services would look like settings.
      enableServiceLinks: false
      securityContext:
        runAsUser: 10001
        runAsGroup: 10001
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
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
          env:
            - name: POD
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            # The full name stands in the pod's own /etc/hosts, so that it is known before the name server knows it.
            - name: MEMBERS
              value: martlet-members.$(NAMESPACE).svc.cluster.local
            - name: MARTLET_ORG_NEO4J_SERVER_DATABASE_MODE
              value: HA
            - name: MARTLET_HA_SERVER_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: MARTLET_HA_PROTOCOL_VERSION
              value: "6"
            # Routing tables name the address that the driver has used. Remove this if all drivers reach the pods.
            - name: MARTLET_DBMS_ROUTING_DEFAULT_ROUTER
              value: SERVER
            - name: MARTLET_HA_SERVER
              value: $(POD).$(MEMBERS):6001
            - name: MARTLET_HA_COORDINATOR
              value: $(POD).$(MEMBERS):5001
            - name: MARTLET_HA_COORDINATORS
              value: martlet-0.$(MEMBERS):5001,martlet-1.$(MEMBERS):5001,martlet-2.$(MEMBERS):5001
            - name: MARTLET_DBMS_SECURITY_AUTH_ENABLED
              value: "true"
            - name: MARTLET_MARTLET_SECURITY_SECRET_FILE
              value: /secrets/cluster
            - name: NEO4J_AUTH
              valueFrom: {secretKeyRef: {name: martlet, key: auth, optional: true}}
            # Until services no longer send requests here.
            - name: MARTLET_MARTLET_SHUTDOWN_DRAIN
              value: 5s
          ports:
            - {name: http, containerPort: 7474}
            - {name: bolt, containerPort: 7687}
            - {name: backup, containerPort: 6362}
            - {name: replication, containerPort: 6001}
            - {name: coordinator, containerPort: 5001}
          # After a crash, reading a long log takes time.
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
            httpGet: {path: /hastatus/connected, port: http}
            # Longer than an election takes, also with slow disks.
            periodSeconds: 2
            failureThreshold: 4
          resources:
            requests: {cpu: 500m, memory: 2Gi}
            # The memory budget is half of this. Without a limit it would be half of the node.
            limits: {memory: 2Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: secrets, mountPath: /secrets, readOnly: true}
      volumes:
        - name: secrets
          secret: {secretName: martlet}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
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
