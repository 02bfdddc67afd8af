apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name | quote }}
  labels: { {{- include "mainstay.labels" . -}} }
data:
  mainstay.yaml: {{ .Values.config | quote }}
{{- $main := .Main | default . }}
{{- if gt (int $main.Values.nodes) 1 }}
{{- $seeds := list }}
{{- range until (int (min (int $main.Values.nodes) 9)) }}
{{- $seeds = append $seeds (printf "%s-%d.%s-nodes" $main.Release.Name . $main.Release.Name) }}
{{- end }}
  # These nodes bootstrap the cluster together. Any others join them.
  seeds: {{ join "," $seeds }}
{{- end }}
