{{- $labels := print "{" (include "mainstay.labels" .) "}" -}}
{{- $scheme := ternary "HTTP" "HTTPS" (empty (.Values.tls).secret) -}}
{{- $antiAffinity := .Values.antiAffinity | default "preferred" -}}
{{- $zoneSpread := .Values.zoneSpread | default "preferred" -}}
{{- $isCluster := gt (int (.Main | default .).Values.nodes) 1 -}}
{{- $mayStop := int (include "mainstay.mayStopSeconds" .) -}}
{{- if not (or .Values.clusterSecret .Values.existingSecret) -}}
{{- if $isCluster -}}
{{- fail "More than one node requires clusterSecret or existingSecret" -}}
{{- else if gt (int (dig "spec" "replicas" 0 (lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name))) 1 -}}
{{- fail "This upgrade would shrink the cluster to one node and erase its secret: pass your values again, or add --reuse-values" -}}
{{- end -}}
{{- end -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name | quote }}
  labels: {{ $labels }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.nodes }}
  # Start the pods in parallel, because a cluster node is not ready until it has found the others.
  podManagementPolicy: Parallel
{{- if $isCluster }}
  # Before the next pod stops, DNS caches must drop this one's old address, and its replicas must catch up.
  minReadySeconds: {{ ternary 45 .Values.minReadySeconds (kindIs "invalid" .Values.minReadySeconds) }}
{{- end }}
  selector:
    matchLabels: {{ $labels }}
  template:
    metadata:
      labels: {{ $labels }}
      annotations:
        checksum/config: {{ .Values.config | sha256sum | quote }}
    spec:
      terminationGracePeriodSeconds: {{ add 120 (ternary $mayStop 0 $isCluster) }}
      automountServiceAccountToken: false
      enableServiceLinks: false
{{- with .Values.serviceAccountName }}
      # The API server copies the name to this deprecated field, and back if only the other one is removed.
      serviceAccount: {{ . | quote }}
{{- end }}
{{- range $key := list "imagePullSecrets" "serviceAccountName" "nodeSelector" "tolerations" }}
{{- with index $.Values $key }}
      {{ $key }}: {{ toJson . }}
{{- end }}
{{- end }}
{{- if ne $antiAffinity "none" }}
{{- $term := print "{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: " $labels "}}" }}
      affinity:
        podAntiAffinity:
{{- if eq $antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution:
            - {{ $term }}
{{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {{ $term }}
{{- end }}
{{- end }}
{{- if ne $zoneSpread "none" }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: {{ ternary "DoNotSchedule" "ScheduleAnyway" (eq $zoneSpread "required") }}
          labelSelector:
            matchLabels: {{ $labels }}
{{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: mainstay
          image: {{ .Values.image | quote }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          env:
            {{- include "mainstay.mergedEnv" . | trim | nindent 12 }}
{{- if $isCluster }}
          # The Service still sends new connections for a moment after a pod is deleted. After SIGTERM,
          # the node waits until the cluster stays available without it, and no other pod is stopping.
          lifecycle:
            preStop:
              httpGet: {path: "/may-stop?delay=5{{ if include "mainstay.waitsInHook" . }}&wait={{ $mayStop }}{{ end }}", port: http, scheme: {{ $scheme }}}
{{- end }}
          ports:
{{- range $name, $port := omit (include "mainstay.ports" . | fromYaml) "dns" "dns-udp" }}
            - {name: {{ $name }}, containerPort: {{ $port }}}
{{- end }}
{{- if (.Values.externalKafka).domain }}
            - {name: kafka-external, containerPort: 9094}
{{- end }}
            - {name: peer, containerPort: 7000}
          # Allows 30 minutes for replaying the journal and waiting for the other nodes.
          startupProbe:
            httpGet: {path: "/readyz?local=true", port: http, scheme: {{ $scheme }}}
            periodSeconds: 2
            timeoutSeconds: 2
            failureThreshold: 900
          readinessProbe:
            httpGet: {path: "/readyz{{ if ne (toString .Values.readiness) "quorum" }}?local=true{{ end }}", port: http, scheme: {{ $scheme }}}
            periodSeconds: 5
            timeoutSeconds: 3
          livenessProbe:
            httpGet: {path: /livez, port: http, scheme: {{ $scheme }}}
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
{{- if (.Values.tls).secret }}
            - {name: tls, mountPath: /etc/mainstay-tls, readOnly: true}
{{- end }}
{{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
{{- end }}
      volumes:
        - name: config
          configMap: {name: {{ .Release.Name | quote }}}
        - name: tmp
          emptyDir: {}
{{- with (.Values.tls).secret }}
        - name: tls
          secret: {secretName: {{ quote . }}}
{{- end }}
{{- range .Values.extraVolumes }}
        - {{ toJson . }}
{{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
{{- with .Values.storageClass }}
        storageClassName: {{ quote . }}
{{- end }}
        resources:
          requests: {storage: {{ .Values.storage }}}
