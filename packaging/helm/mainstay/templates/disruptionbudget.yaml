# Evict at most one pod at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name | quote }}
  labels: { {{- include "mainstay.labels" . -}} }
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { {{- include "mainstay.labels" . -}} }
