# A cluster of five nodes. Create these first: a Secret `instaface` with the keys cluster-secret, database-password and tokens, and a
# ConfigMap `instaface-database`. The files `database-*.yaml` have examples of the ConfigMap.
apiVersion: v1
kind: Service
metadata:
  name: instaface-nodes
  labels: { app: instaface }
spec:
  # Gives each node a DNS name, even before it is ready: it can only become ready if the other nodes reach it.
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: instaface }
  ports:
    - { name: clients, port: 4000 }
    - { name: nodes, port: 4100 }
---
apiVersion: v1
kind: Service
metadata:
  name: instaface
  labels: { app: instaface }
spec:
  # The address for clients. It leads to any node that is ready.
  selector: { app: instaface }
  ports:
    - { name: clients, port: 4000, targetPort: clients }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: instaface
spec:
  # Five nodes survive the loss of two. A drain stops one node at a time, so the cluster survives a failure during the drain.
  maxUnavailable: 1
  selector: { matchLabels: { app: instaface } }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: instaface
spec:
  podSelector: { matchLabels: { app: instaface } }
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: clients }]
    # Only nodes may connect to this port. They also authenticate each other with the cluster secret.
    - from: [{ podSelector: { matchLabels: { app: instaface } } }]
      ports: [{ port: nodes }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: instaface
  labels: { app: instaface }
spec:
  serviceName: instaface-nodes
  # The five nodes in INSTAFACE_PEERS found the cluster. Each further node waits until `instaface add` admits it (see README.md).
  replicas: 5
  # Start all pods at the same time: the cluster is founded only once all founding members have reached each other.
  podManagementPolicy: Parallel
  # A replaced pod is ready when its caches are warm. The next one waits until the balancers have noticed that.
  minReadySeconds: 5
  updateStrategy: { type: RollingUpdate }
  selector: { matchLabels: { app: instaface } }
  template:
    metadata:
      labels: { app: instaface }
    spec:
      # Covers the 4 s of `preStop` and the orderly stop of a node, which takes at most 6 s.
      terminationGracePeriodSeconds: 15
      automountServiceAccountToken: false
      # Otherwise Kubernetes sets INSTAFACE_PORT=tcp://… in every pod, because there is a service `instaface`. Nodes read that variable.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        # No machine gets a second voter before every other one has its first. So with three machines or more, none holds a majority, and a cluster
        # still starts on fewer. If you make further nodes voters, add their numbers. A drained machine does not count.
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchLabels: { app: instaface }
            matchExpressions:
              - { key: apps.kubernetes.io/pod-index, operator: In, values: ['0', '1', '2', '3', '4'] }
        # The zones only if possible: volumes cannot move to another one.
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app: instaface } }
      containers:
        - name: node
          image: instaface:0.10.0
          args: [node]
          ports:
            - { name: clients, containerPort: 4000 }
            - { name: nodes, containerPort: 4100 }
          env:
            - { name: INSTAFACE_NODE_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            # The founding members. Do not change this list: nodes that are added later get the other addresses from these.
            - name: INSTAFACE_PEERS
              value: >-
                instaface-0=instaface-0.instaface-nodes:4100,instaface-1=instaface-1.instaface-nodes:4100,instaface-2=instaface-2.instaface-nodes:4100,instaface-3=instaface-3.instaface-nodes:4100,instaface-4=instaface-4.instaface-nodes:4100
            - { name: INSTAFACE_PEER_ADDRESS, value: '$(INSTAFACE_NODE_ID).instaface-nodes:4100' }
            - { name: INSTAFACE_PUBLIC_URL, value: 'http://$(INSTAFACE_NODE_ID).instaface-nodes:4000' }
            # Replace it with the host of your Ingress. The links that are mailed to people lead there.
            - { name: INSTAFACE_SITE_URL, value: 'https://graph.example.com' }
            - { name: INSTAFACE_HOST, value: 0.0.0.0 }
            - { name: INSTAFACE_PEER_HOST, value: 0.0.0.0 }
            # The links between nodes are not encrypted, unless the network of your pods does that. If others can listen on it, replace this
            # by certificates: docs/operating.md, «Certificates between nodes».
            - { name: INSTAFACE_PEER_TLS, value: 'off' }
            - { name: INSTAFACE_DATA, value: /data/node }
            - { name: INSTAFACE_CLUSTER_SECRET_FILE, value: /secrets/cluster-secret }
            - { name: INSTAFACE_TOKEN_FILE, value: /secrets/tokens }
            - { name: DATABASE_URL, valueFrom: { configMapKeyRef: { name: instaface-database, key: url } } }
            - { name: DATABASE_PASSWORD_FILE, value: /secrets/database-password }
          # Live: the process responds. Ready: the node takes part in the cluster. A node that is not ready is not restarted, because it may
          # be warming up, or waiting for other nodes. On a machine that is short of CPU time, a node answers late. A restart would only cost more
          # of it, so a node has minutes to answer, and only one that hangs for good is restarted.
          startupProbe:
            {
              httpGet: { path: /health/live, port: clients },
              periodSeconds: 2,
              timeoutSeconds: 10,
              failureThreshold: 300,
            }
          livenessProbe:
            {
              httpGet: { path: /health/live, port: clients },
              periodSeconds: 10,
              timeoutSeconds: 10,
              failureThreshold: 30,
            }
          readinessProbe:
            {
              httpGet: { path: /health/ready, port: clients },
              periodSeconds: 2,
              timeoutSeconds: 3,
              failureThreshold: 3,
            }
          # New connections arrive until all machines know that this pod is ending. So the node keeps serving for 4 s.
          lifecycle: { preStop: { exec: { command: [sleep, '4'] } } }
          resources:
            requests: { cpu: '1', memory: 512Mi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: secrets, mountPath: /secrets, readOnly: true }
            - { name: temporary, mountPath: /tmp }
      volumes:
        - name: secrets
          secret: { secretName: instaface, defaultMode: 0440 }
        # Exports and imports that use a pipe need a place for temporary files. Kubernetes ends a pod that writes more, instead of letting it fill the
        # disk of its machine.
        - name: temporary
          emptyDir: { sizeLimit: 2Gi }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        # Holds the log, which takes about 100 MiB, and the archive, but not the graph. The archive takes up to a tenth of the volume, which
        # must be enough for the commits between two backups.
        resources: { requests: { storage: 4Gi } }
