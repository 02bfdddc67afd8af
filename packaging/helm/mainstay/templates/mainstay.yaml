apiVersion: v1
kind: Secret
metadata:
  name: {{ .Release.Name }}-first-user
  labels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: {{ .Release.Name }}}
stringData:
  # Password of the user admin. The node is reachable over the network, so it does not start without one.
  password: {{ .Values.firstUserPassword | quote }}
  # Shared secret with which the nodes authenticate each other until they have certificates.
  cluster: {{ .Values.clusterSecret | quote }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: {{ .Release.Name }}}
data:
  mainstay.yaml: {{ .Values.config | quote }}
---
# The Service that clients connect to.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: {{ .Release.Name }}}
spec:
  selector: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: {{ .Release.Name }}}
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
  name: {{ .Release.Name }}-nodes
  labels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: {{ .Release.Name }}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: {{ .Release.Name }}}
  ports:
    - {name: http, port: 8700, targetPort: http}
    - {name: peer, port: 7000, targetPort: peer}
---
# Evict at most one pod at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: {{ .Release.Name }}}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: {{ .Release.Name }}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: {{ .Release.Name }}}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.nodes }}
  # Start the pods in parallel, because a cluster node is not ready until it has found the others.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: {{ .Release.Name }}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: {{ .Release.Name }}}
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
          image: {{ .Values.image }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          env:
            - name: MAINSTAY_NODE_ID
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
{{- if gt (int .Values.nodes) 1 }}
            - name: MAINSTAY_CLUSTER_NODES
              value: {{ $nodes := list }}{{ range until (int .Values.nodes) }}{{ $nodes = append $nodes (printf "%s-%d.%s-nodes" $.Release.Name . $.Release.Name) }}{{ end }}{{ join "," $nodes }}
            - {name: MAINSTAY_CLUSTER_ADDRESS, value: $(MAINSTAY_NODE_ID).{{ .Release.Name }}-nodes}
            - name: MAINSTAY_CLUSTER_SECRET
              valueFrom:
                secretKeyRef: {name: {{ .Release.Name }}-first-user, key: cluster}
{{- end }}
            - name: MAINSTAY_NEW_PASSWORD
              valueFrom:
                secretKeyRef: {name: {{ .Release.Name }}-first-user, key: password}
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
            requests: {memory: {{ .Values.memory }}, cpu: {{ .Values.cpu }}}
            limits: {memory: {{ .Values.memory }}}
          volumeMounts:
            - {name: data, mountPath: /data}
            - {name: config, mountPath: /etc/mainstay}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: config
          configMap: {name: {{ .Release.Name }}}
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: {{ .Values.storage }}}
