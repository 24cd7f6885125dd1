{{- if .Values.metrics.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "milena.name" . }}
  labels:
    {{- include "milena.labels" . | nindent 4 }}
    {{- with .Values.metrics.serviceMonitor.labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  # The job is "milena" whatever the release is called, because the alerts select it.
  jobLabel: app.kubernetes.io/name
  selector:
    matchLabels:
      {{- include "milena.selector" . | nindent 6 }}
  endpoints:
    {{- $name := include "milena.name" . }}
    {{- $protection := include "milena.protection" . | fromJson }}
    {{- $plain := dict "port" "http" "path" "/metrics" "interval" .Values.metrics.serviceMonitor.interval }}
    {{- $brokers := deepCopy $plain }}
    {{- if $protection.tls }}
    {{- $_ := set $brokers "scheme" "https" }}
    {{- /* Prometheus connects to the pods' addresses, which no certificate names. */}}
    {{- $_ := set $brokers "tlsConfig" (dict "serverName" (printf "%s.%s.svc" $name .Release.Namespace)) }}
    {{- with (include "milena.secrets" . | fromJson).tls }}
    {{- $_ := set $brokers.tlsConfig "ca" (dict "secret" (dict "name" . "key" "ca.crt")) }}
    {{- end }}
    {{- end }}
    {{- $own := .Values.metrics.serviceMonitor.endpoint | default dict }}
    {{- if and $protection.authentication (.Values.sasl).enabled (not $own.authorization) (not $own.oauth2) }}
    {{- $secret := include "milena.metricsSecret" . }}
    {{- $_ := set $brokers "basicAuth" (dict "username" (dict "name" $secret "key" "username") "password" (dict "name" $secret "key" "password")) }}
    {{- end }}
    {{- $brokers = mergeOverwrite $brokers (deepCopy $own) }}
    {{- $endpoints := list $brokers }}
    {{- if (.Values.dedicatedControllers).enabled }}
    {{- /* Controllers have no client listeners, and serve plain HTTP. The dashboard tells releases apart by the label service. */}}
    {{- range $service, $endpoint := dict $name $brokers (include "milena.dedicated" .) $plain }}
    {{- $keep := dict "action" "keep" "sourceLabels" (list "__meta_kubernetes_service_name") "regex" $service }}
    {{- $_ := set $endpoint "relabelings" (concat (list $keep (dict "targetLabel" "service" "replacement" $name)) ($own.relabelings | default list)) }}
    {{- end }}
    {{- $endpoints = append $endpoints $plain }}
    {{- end }}
    {{- toYaml $endpoints | nindent 4 }}
{{- end }}
