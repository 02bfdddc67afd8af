# Generated from the chart in packaging/helm with its default values, and checked by a test. Set a password in the Secret before you apply it.
apiVersion: v1
kind: Secret
metadata:
  name: mainstay-first-user
  labels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: mainstay}
stringData:
  # Password of the user admin. The node is reachable over the network, so it does not start without one.
  password: ""
  # Shared secret with which the nodes authenticate each other until they have certificates.
  cluster: ""
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: mainstay
  labels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: mainstay}
data:
  mainstay.yaml: "log.format: json\n"
---
# The Service that clients connect to.
apiVersion: v1
kind: Service
metadata:
  name: mainstay
  labels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: mainstay}
spec:
  selector: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: mainstay}
  ports:
    - {name: http, port: 8700, targetPort: http}
    - {name: eureka, port: 8761, targetPort: eureka}
    - {name: grpc, port: 8701, targetPort: grpc}
    - {name: amqp, port: 5672, targetPort: amqp}
    - {name: zookeeper, port: 2181, targetPort: zookeeper}
    - {name: gateway, port: 8000, targetPort: gateway}
    - {name: kafka, port: 9092, targetPort: kafka}
    - {name: dtm, port: 36789, targetPort: dtm}
    - {name: dtm-grpc, port: 36790, targetPort: dtm-grpc}
    - {name: seata, port: 8091, targetPort: seata}
    - {name: management, port: 15672, targetPort: management}
    - {name: metrics, port: 15692, targetPort: metrics}
---
# Headless Service. It gives each pod a DNS name, so that the nodes find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: mainstay-nodes
  labels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: mainstay}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: mainstay}
  ports:
    - {name: http, port: 8700, targetPort: http}
    - {name: peer, port: 7000, targetPort: peer}
---
# Evict at most one pod at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: mainstay
  labels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: mainstay}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: mainstay}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mainstay
  labels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: mainstay}
spec:
  serviceName: mainstay-nodes
  replicas: 1
  # Start the pods in parallel, because a cluster node is not ready until it has found the others.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: mainstay}
  template:
    metadata:
      labels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: mainstay}
    spec:
      terminationGracePeriodSeconds: 120
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: mainstay
          image: mainstay:0.3.0
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          env:
            - name: MAINSTAY_NODE_ID
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: MAINSTAY_NEW_PASSWORD
              valueFrom:
                secretKeyRef: {name: mainstay-first-user, key: password}
            - {name: MAINSTAY_CONFIG, value: /etc/mainstay/mainstay.yaml}
            # The heap's share of the pod's memory. Direct buffers can use the same amount again.
            - {name: MAINSTAY_JAVA_OPTS, value: "-XX:MaxRAMPercentage=40"}
          ports:
            - {name: http, containerPort: 8700}
            - {name: eureka, containerPort: 8761}
            - {name: grpc, containerPort: 8701}
            - {name: amqp, containerPort: 5672}
            - {name: zookeeper, containerPort: 2181}
            - {name: gateway, containerPort: 8000}
            - {name: kafka, containerPort: 9092}
            - {name: dtm, containerPort: 36789}
            - {name: dtm-grpc, containerPort: 36790}
            - {name: seata, containerPort: 8091}
            - {name: management, containerPort: 15672}
            - {name: metrics, containerPort: 15692}
            - {name: peer, containerPort: 7000}
          # Startup reads the journal first. 30 minutes are enough for 1,000 GB.
          startupProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 2
            failureThreshold: 900
          readinessProbe:
            httpGet: {path: /readyz, port: http}
            periodSeconds: 5
            timeoutSeconds: 3
          livenessProbe:
            httpGet: {path: /livez, port: http}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          resources:
            requests: {memory: 1Gi, cpu: 500m}
            limits: {memory: 1Gi}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: config, mountPath: /etc/mainstay}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          configMap: {name: mainstay}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
