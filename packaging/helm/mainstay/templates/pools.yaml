{{/* Renders each pool like a release named RELEASE-POOL, whose nodes join the main ones. */}}
{{- range $name, $pool := .Values.pools }}
{{- if lt (int $.Values.nodes) 3 }}
{{- fail "pools require at least three main nodes: raise nodes" }}
{{- end }}
{{- $values := omit $.Values "roles" }}
{{- range $key, $value := $pool }}
{{- $_ := set $values $key $value }}
{{- end }}
{{- $_ := set $values "existingSecret" (include "mainstay.secret" $) }}
{{- $release := dict "Name" (print $.Release.Name "-" $name) "Namespace" $.Release.Namespace }}
{{- range list "configmap" "services" "disruptionbudget" "servicemonitor" "statefulset" }}
{{- with include (print $.Template.BasePath "/" . ".yaml") (dict "Values" $values "Release" $release "Main" $) | trim }}
---
{{ . }}
{{- end }}
{{- end }}
{{- end }}
