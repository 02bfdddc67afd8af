{{- if not .Values.existingSecret -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "mainstay.secret" . }}
  labels: { {{- include "mainstay.labels" . -}} }
stringData:
  # Password of the user admin. The node is reachable over the network, so it does not start without one.
  password: {{ .Values.firstUserPassword | quote }}
  # Shared secret with which the nodes authenticate each other until they have certificates.
  cluster: {{ .Values.clusterSecret | quote }}
{{- else if or .Values.firstUserPassword .Values.clusterSecret }}
{{- fail "existingSecret cannot be combined with firstUserPassword or clusterSecret" }}
{{- end }}
