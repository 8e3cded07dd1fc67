# A service whose pods are the cluster, with NamespaceManager.elastic("shop", Peers.kubernetes("app=shop")).
# Replace "shop" by the name of your service. Then:
#
#   whatnot secret shop | kubectl create secret generic shop-whatnot --from-file=secret=/dev/stdin
#   kubectl apply -f conf/kubernetes/elastic.yaml
#
# Before Kubernetes 1.35, a pod learns its zone only from its Node. To spread the voters over zones there, also run:
#
#   kubectl create clusterrole whatnot-zones --verb=get --resource=nodes
#   kubectl create clusterrolebinding shop-whatnot-zones --clusterrole=whatnot-zones --serviceaccount=NAMESPACE:shop

apiVersion: v1
kind: ServiceAccount
metadata:
  name: shop
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: shop-whatnot
rules:
  # To find the other instances, and to learn that one has ended.
  - {apiGroups: [""], resources: [pods], verbs: [get, list]}
  # The cluster's record is the Lease "whatnot-" and the cluster's name. The first instance creates it.
  # Kubernetes can't limit "create" to a name.
  - {apiGroups: [coordination.k8s.io], resources: [leases], verbs: [create]}
  - {apiGroups: [coordination.k8s.io], resources: [leases], resourceNames: [whatnot-shop], verbs: [get, update]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: shop-whatnot
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: shop-whatnot}
subjects:
  - {kind: ServiceAccount, name: shop}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 3 # any number from 1; leave it out if an autoscaler sets it
  # The state is only in the pods. A new pod must run before an old one ends, so never use the type Recreate.
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop}
      # For a service mesh. Its proxy may end before the hand-over does, and these ports have their own TLS.
      annotations:
        traffic.sidecar.istio.io/excludeInboundPorts: "7400,7401"
        traffic.sidecar.istio.io/excludeOutboundPorts: "7400,7401"
        config.linkerd.io/skip-inbound-ports: "7400,7401"
        config.linkerd.io/skip-outbound-ports: "7400,7401"
    spec:
      serviceAccountName: shop
      automountServiceAccountToken: true
      terminationGracePeriodSeconds: 45 # an instance uses up to 40 s of them to leave, while your application stops
      # If a machine fails with a majority of the voters, the cluster waits until its Node is deleted.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: shop}
        - maxSkew: 1
          topologyKey: topology.kubernetes.io/zone
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: shop}
      containers:
        - name: shop
          image: shop # your application
          # These are the paths of Spring Boot's actuator. Without Spring, serve HealthHandler.readiness and HealthHandler.liveness.
          # An update stops an old pod when a new one is ready, so readiness must include that it has the data.
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 450 # 15 minutes: after a crash, a start waits for the fence, and a kill begins that wait again
          # A restart loses this pod's copy of the data, so this probe is patient.
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          env:
            - name: JAVA_TOOL_OPTIONS # a process that ends frees its locks at once; a damaged one may keep them
              value: -XX:+ExitOnOutOfMemoryError
            - name: WHATNOT_SECRET
              valueFrom: {secretKeyRef: {name: shop-whatnot, key: secret}}
            - name: WHATNOT_KUBERNETES_CONTAINER # needed if the pod gets a sidecar
              value: shop
          ports:
            - {name: http, containerPort: 8080}
            - {name: whatnot, containerPort: 7400}
            - {name: whatnot-peers, containerPort: 7401}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
---
# A drain evicts one pod at a time, so it never takes all copies of the state at once. With one replica, use minAvailable: 1.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: shop}
---
# Only for Peers.dns("shop-peers:7400"), which needs no role. The name must list every pod that runs, ready or not.
apiVersion: v1
kind: Service
metadata:
  name: shop-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: shop}
  ports:
    - {name: whatnot, port: 7400}
    - {name: whatnot-peers, port: 7401}
