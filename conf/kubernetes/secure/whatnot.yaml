# Three nodes with TLS and access control, in the namespace whatnot-system: kubectl apply -f conf/kubernetes/secure
#
# The certificates come from the secrets whatnot-node and whatnot-admin; see certificates.yaml. For another namespace, replace
# whatnot-system in both files. Clients connect to whatnot-0.whatnot.whatnot-system.svc:7400, and likewise to whatnot-1 and whatnot-2.

# Gives each node a DNS name. The nodes must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: whatnot
  namespace: whatnot-system
  labels: {app: whatnot}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: whatnot}
  ports:
    - {name: client, port: 7400}
    - {name: raft, port: 7401}
    - {name: http, port: 7402}
---
# A majority must keep running. The log is in memory here, so the data is lost if all nodes stop at once.
# With this budget, Kubernetes evicts a running pod only while all others are ready.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: whatnot
  namespace: whatnot-system
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: whatnot}
---
# Clients need credentials, so all pods may connect. Only nodes may connect to the port for nodes.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: whatnot
  namespace: whatnot-system
spec:
  podSelector:
    matchLabels: {app: whatnot}
  ingress:
    - ports: [{port: 7400}, {port: 7402}]
    - ports: [{port: 7401}]
      from: [{podSelector: {matchLabels: {app: whatnot}}}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: whatnot
  namespace: whatnot-system
spec:
  serviceName: whatnot
  replicas: 3
  podManagementPolicy: Parallel # the cluster starts only when all nodes run
  # With Parallel, Kubernetes' own rolling update can delete a pod while another is down. After a change, run conf/kubernetes/roll.
  updateStrategy: {type: OnDelete, rollingUpdate: null} # null removes the defaults from a StatefulSet that exists
  selector:
    matchLabels: {app: whatnot}
  template:
    metadata:
      labels: {app: whatnot}
    spec:
      terminationGracePeriodSeconds: 30 # a leader hands over leadership before it stops
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch # otherwise each mount opens the node's private files to the group
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: whatnot}
      containers:
        - name: node
          image: whatnot # the image of conf/container/Dockerfile, in your registry
          env:
            - name: NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: WHATNOT_NODE
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: WHATNOT_NODES
              value: "\
                whatnot-0=whatnot-0.whatnot.$(NAMESPACE).svc:7400/whatnot-0.whatnot.$(NAMESPACE).svc:7401,\
                whatnot-1=whatnot-1.whatnot.$(NAMESPACE).svc:7400/whatnot-1.whatnot.$(NAMESPACE).svc:7401,\
                whatnot-2=whatnot-2.whatnot.$(NAMESPACE).svc:7400/whatnot-2.whatnot.$(NAMESPACE).svc:7401"
            - {name: WHATNOT_TLS_CERTIFICATE, value: /etc/whatnot/node/tls.crt}
            - {name: WHATNOT_TLS_KEY, value: /etc/whatnot/node/tls.key}
            - {name: WHATNOT_TLS_AUTHORITIES, value: /etc/whatnot/node/ca.crt}
            - {name: WHATNOT_ACCESS_ADMINISTRATORS, value: admin}
            # For "kubectl exec whatnot-0 -- whatnot COMMAND", which then runs as the administrator.
            - {name: WHATNOT_CLIENT_CERT, value: /etc/whatnot/admin/tls.crt}
            - {name: WHATNOT_CLIENT_KEY, value: /etc/whatnot/admin/tls.key}
            - {name: WHATNOT_CLIENT_CA, value: /etc/whatnot/admin/ca.crt}
          ports:
            - {name: client, containerPort: 7400}
            - {name: raft, containerPort: 7401}
            - {name: http, containerPort: 7402}
          livenessProbe:
            httpGet: {path: /livez, port: http, scheme: HTTPS}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: http, scheme: HTTPS}
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi} # 70 % of it is the heap
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/whatnot}
            # Without subPath, so that renewed certificates reach the running node.
            - {name: node, mountPath: /etc/whatnot/node, readOnly: true}
            - {name: admin, mountPath: /etc/whatnot/admin, readOnly: true}
      volumes: # 288 is the mode 440: the files belong to root and to fsGroup
        - {name: node, secret: {secretName: whatnot-node, defaultMode: 288}}
        - {name: admin, secret: {secretName: whatnot-admin, defaultMode: 288}}
  # A node's votes must survive its pod. This needs little space, unless the log is on disk (WHATNOT_RAFT_LOG: rocksdb).
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
