# The shop in Kubernetes. Its pods find each other in your PostgreSQL database, so they need no role.
# Build and push the image, and write its name below. Then run:
#
#   kubectl create secret generic shop-database --from-literal=SPRING_DATASOURCE_URL=jdbc:postgresql://HOST/DATABASE \
#     --from-literal=SPRING_DATASOURCE_USERNAME=USER --from-literal=SPRING_DATASOURCE_PASSWORD=PASSWORD
#   kubectl apply -f kubernetes.yaml
#
# conf/kubernetes/elastic.yaml is for a service without a database. It also has the annotations for a service mesh.

apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop
spec:
  replicas: 3
  # Whatnot's data is only in the pods, so a new pod must be ready before an old one ends.
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 1, maxUnavailable: 0}
  selector:
    matchLabels: {app: shop}
  template:
    metadata:
      labels: {app: shop}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 45
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app: shop}
      containers:
        - name: shop
          image: shop
          envFrom:
            - secretRef: {name: shop-database}
          ports:
            - {name: http, containerPort: 8080}
            - {name: whatnot, containerPort: 7400}
            - {name: whatnot-peers, containerPort: 7401}
          resources:
            requests: {cpu: 250m, memory: 512Mi}
            limits: {memory: 512Mi}
          readinessProbe:
            httpGet: {path: /actuator/health/readiness, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
          startupProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 450 # 15 minutes: after a crash, a start waits for the fence, and a kill begins that wait again
          livenessProbe:
            httpGet: {path: /actuator/health/liveness, port: http}
            timeoutSeconds: 5
            failureThreshold: 6
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
---
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  selector: {app: shop}
  ports:
    - {name: http, port: 80, targetPort: http}
---
# A drain takes one pod at a time, and so never all copies of the data.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: shop}
