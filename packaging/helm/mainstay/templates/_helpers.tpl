{{/* `helm upgrade --reuse-values` from 0.2.0 leaves newer values unset, so the templates accept their absence. */}}

{{- define "mainstay.labels" -}}
app.kubernetes.io/name: mainstay, app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "mainstay.secret" -}}
{{ .Values.existingSecret | default (print .Release.Name "-first-user") }}
{{- end }}

{{- define "mainstay.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain | default "cluster.local" }}
{{- end }}

{{- define "mainstay.tlsRequired" -}}
{{ and (not (empty (.Values.tls).secret)) (ne (toString (.Values.tls).required) "false") }}
{{- end }}

{{- define "mainstay.mayStopSeconds" -}}
{{ int (ternary 600 .Values.mayStopSeconds (kindIs "invalid" .Values.mayStopSeconds)) }}
{{- end }}

{{/* A node of 0.4 rejects cluster.stop-wait-ms, so it waits in its hook. --reuse-values and a rollback can select that image. */}}
{{- define "mainstay.waitsInHook" -}}
{{ if contains ":0.4." .Values.image }}true{{ end }}
{{- end }}

{{- define "mainstay.env" -}}
{{- $isCluster := gt (int (.Main | default .).Values.nodes) 1 -}}
- name: MAINSTAY_NODE_ID
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- name: MAINSTAY_NEW_PASSWORD
  valueFrom: {secretKeyRef: {name: {{ include "mainstay.secret" . | quote }}, key: password}}
- {name: MAINSTAY_CONFIG, value: /etc/mainstay/mainstay.yaml}
# Direct buffers can use as much memory as the heap. A restarted pod has a new address, so DNS is cached briefly.
- {name: MAINSTAY_JAVA_OPTS, value: "-Dsun.net.inetaddr.ttl=2 -Dsun.net.inetaddr.negative.ttl=2"}
{{- if $isCluster }}
- {name: MAINSTAY_CLUSTER_ADDRESS, value: "$(MAINSTAY_NODE_ID).{{ .Release.Name }}-nodes"}
# Read from the ConfigMap, so that adding nodes restarts no pod.
- name: SEED_NODES
  valueFrom: {configMapKeyRef: {name: {{ .Release.Name | quote }}, key: seeds}}
- {name: MAINSTAY_CLUSTER_NODES, value: "$(SEED_NODES),$(MAINSTAY_CLUSTER_ADDRESS)"}
- name: MAINSTAY_CLUSTER_SECRET
  valueFrom: {secretKeyRef: {name: {{ include "mainstay.secret" . | quote }}, key: cluster}}
- name: MAINSTAY_CLUSTER_ZONE
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
{{- if not (include "mainstay.waitsInHook" .) }}
- {name: MAINSTAY_CLUSTER_STOP_WAIT_MS, value: "{{ mul 1000 (include "mainstay.mayStopSeconds" .) }}"}
{{- end }}
{{- end }}
{{- with .Values.roles }}
- {name: MAINSTAY_NODE_ROLES, value: {{ join "," . | quote }}}
{{- end }}
{{- with .Values.namespace }}
- {name: MAINSTAY_NODE_NAMESPACE, value: {{ quote . }}}
{{- end }}
{{- $config := fromYaml .Values.config }}
{{- $kafka := $config.kafka | default dict }}
{{- if or (hasKey $config "cluster.stop-wait-ms") (hasKey ($config.cluster | default dict) "stop-wait-ms") }}
{{- fail "cluster.stop-wait-ms cannot be in config: set mayStopSeconds" }}
{{- end }}
{{- $host := print "$(MAINSTAY_NODE_ID)." .Release.Name "-nodes." (include "mainstay.domain" .) }}
{{- if and (or $isCluster (.Values.tls).secret) (not (hasKey $config "advertised-host")) }}
- {name: MAINSTAY_ADVERTISED_HOST, value: {{ quote $host }}}
{{- end }}
{{- if .Values.ipv6 }}
- {name: MAINSTAY_BIND, value: "::"}
{{- end }}
{{- with (.Values.externalKafka).domain }}
{{- range list "listeners" "advertised-listeners" "listener-security" }}
{{- if or (hasKey $config (print "kafka." .)) (hasKey $kafka .) }}
{{- fail (print "externalKafka.domain cannot be combined with kafka." . " in config") }}
{{- end }}
{{- end }}
- {name: MAINSTAY_KAFKA_LISTENERS, value: "EXTERNAL://:9094"}
- {name: MAINSTAY_KAFKA_ADVERTISED_LISTENERS, value: "EXTERNAL://$(MAINSTAY_NODE_ID).{{ . }}:9094"}
- {name: MAINSTAY_KAFKA_LISTENER_SECURITY, value: "EXTERNAL:{{ if ($.Values.tls).secret }}SASL_SSL{{ else }}SASL_PLAINTEXT{{ end }}"}
{{- end }}
{{- if (.Values.tls).secret }}
- {name: MAINSTAY_TLS_CERTIFICATE, value: /etc/mainstay-tls/tls.crt}
- {name: MAINSTAY_TLS_KEY, value: /etc/mainstay-tls/tls.key}
- {name: MAINSTAY_TLS_REQUIRED, value: {{ include "mainstay.tlsRequired" . | quote }}}
{{- end }}
{{- end }}

{{/* Server-side apply rejects a duplicate name, so extraEnv replaces a variable in place.
     $(NAME) sees only earlier variables, so those of extraEnv that refer to no other come first. */}}
{{- define "mainstay.mergedEnv" -}}
{{- $all := concat (include "mainstay.env" . | fromYamlArray) (.Values.extraEnv | default list) }}
{{- $byName := dict }}
{{- $names := list }}
{{- range .Values.extraEnv }}
{{- if not (contains "$(" (toString .value)) }}
{{- $names = append $names .name }}
{{- end }}
{{- end }}
{{- range $all }}
{{- $_ := set $byName .name . }}
{{- $names = append $names .name }}
{{- end }}
{{- range uniq $names }}
- {{ get $byName . | toJson }}
{{- end }}
{{- end }}
