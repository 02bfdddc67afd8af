{{- if (.Values.serviceMonitor).tokenSecret -}}
{{- $labels := include "mainstay.labels" . -}}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name | quote }}
  labels: {{ merge (print "{" $labels "}" | fromYaml) (.Values.serviceMonitor.labels | default dict) | toJson }}
spec:
  # The alert rules expect the job name mainstay.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels: { {{- $labels }}, app.kubernetes.io/component: nodes}
  endpoints:
    - port: http
      path: /metrics
      authorization:
        credentials: {name: {{ .Values.serviceMonitor.tokenSecret | quote }}, key: token}
      # A pod keeps its name across restarts, but not its address.
      relabelings:
        - {sourceLabels: [__meta_kubernetes_pod_name], targetLabel: instance}
      # The dashboard of kafka_exporter expects the whole cluster under one instance.
      metricRelabelings:
        - {sourceLabels: [__name__], regex: "kafka_.*", targetLabel: instance, replacement: {{ (.Main | default .).Release.Name | quote }}}
{{- if (.Values.tls).secret }}
      scheme: https
      tlsConfig:
        serverName: {{ (.Main | default .).Release.Name }}.{{ include "mainstay.domain" . }}
{{- with .Values.serviceMonitor.caKey }}
        ca: {secret: {name: {{ $.Values.tls.secret | quote }}, key: {{ quote . }}}}
{{- end }}
{{- end }}
{{- end }}
