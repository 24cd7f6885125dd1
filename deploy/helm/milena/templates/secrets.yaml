{{- /* What was generated outlives upgrades that switch it off by mistake, and uninstalls, like the volumes.
The CA has its own Secret, which no pod mounts. Only a real cluster lists kinds among its APIs. */}}
{{- $name := include "milena.name" . }}
{{- $kept := dict }}
{{- range $kind := list "ca" "tls" "users" "metrics" }}
{{- $secret := and ($.Capabilities.APIVersions.Has "v1/Secret") (lookup "v1" "Secret" $.Release.Namespace (print $name "-" $kind)) }}
{{- $_ := set $kept $kind ($secret | default (dict "data" dict "metadata" dict)) }}
{{- end }}

{{- if and (.Values.tls).enabled (not .Values.tls.secretName) }}
{{- $ca := "" }}
{{- with $kept.ca.data }}
{{- $ca = buildCustomCert (get . "tls.crt") (get . "tls.key") }}
{{- else }}
{{- $ca = genCA (print $name " authority") 3650 }}
{{- end }}
{{- $hosts := list $name }}
{{- range list $name (print "*." (include "milena.nodes" .)) (print "*." (include "milena.dedicated" .)) }}
{{- $full := print . "." $.Release.Namespace }}
{{- $hosts = concat $hosts (list $full (print $full ".svc") (print $full ".svc.cluster.local")) }}
{{- end }}
{{- $addresses := list }}
{{- /* A node knows another by a certificate with the same names or more, so earlier hosts stay. A chart
before 0.8 has them only in its script. */}}
{{- $external := dig "annotations" "milena/external" "" $kept.tls.metadata }}
{{- if include "milena.isBefore08" . }}
{{- $external = lookup "v1" "ConfigMap" .Release.Namespace $name | dig "data" "start.sh" "" | regexFind "(?m)^set -- .*" | trimPrefix "set --" | replace "'" "" }}
{{- end }}
{{- $external = concat (splitList " " $external) (.Values.listeners.external.hosts | default list) | compact | uniq }}
{{- range $external }}
{{- $host := regexReplaceAll ":[0-9]+$" . "" | trimAll "[]" }}
{{- if regexMatch "^[0-9.]+$|:" $host }}{{ $addresses = append $addresses $host }}{{ else }}{{ $hosts = append $hosts $host }}{{ end }}
{{- end }}
{{- $covered := concat $hosts $addresses | join "," | sha256sum }}
{{- $data := $kept.tls.data }}
{{- if or (not $kept.ca.data) (ne $covered (dig "annotations" "milena/hosts" "" $kept.tls.metadata)) }}
{{- $signed := genSignedCert $name (uniq $addresses) (uniq $hosts) 3650 $ca }}
{{- $data = dict "ca.crt" (b64enc $ca.Cert) "tls.crt" (b64enc $signed.Cert) "tls.key" (b64enc $signed.Key) }}
{{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-ca
  labels:
    {{- include "milena.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
type: kubernetes.io/tls
data:
  tls.crt: {{ b64enc $ca.Cert }}
  tls.key: {{ b64enc $ca.Key }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-tls
  labels:
    {{- include "milena.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
    milena/hosts: {{ $covered | quote }}
    milena/external: {{ join " " $external | quote }}
type: kubernetes.io/tls
data:
  {{- toYaml $data | nindent 2 }}
{{- end }}

{{- if and (.Values.sasl).enabled (not .Values.sasl.secretName) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-users
  labels:
    {{- include "milena.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
data:
  {{- range print "broker " (include "milena.users" .) | trim | splitList " " }}
  {{ quote . }}: {{ get $kept.users.data . | default (randAlphaNum 32 | b64enc) | quote }}
  {{- end }}
{{- end }}

{{- if and (.Values.sasl).enabled (not .Values.metrics.secretName) }}
---
# Prometheus gets no other password than this one.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-metrics
  labels:
    {{- include "milena.labels" . | nindent 4 }}
type: kubernetes.io/basic-auth
data:
  username: {{ b64enc "milena-metrics" }}
  password: {{ $kept.metrics.data.password | default (randAlphaNum 32 | b64enc) | quote }}
{{- end }}
