{{/* The operator's settings: config, and those in existingSecret if Helm can read the cluster. */}}
{{- define "milena.own" -}}
{{- include "milena.settings" (dict "prefix" "" "values" .Values.config) }}
{{- if and .Values.existingSecret (.Capabilities.APIVersions.Has "v1/Secret") }}
{{ lookup "v1" "Secret" .Release.Namespace (toString .Values.existingSecret) | dig "data" "server.properties" "" | b64dec }}
{{- end }}
{{- end }}

{{/* Takes a setting's name and settings. The last line counts. */}}
{{- define "milena.valueIn" -}}
{{- $name := printf "(?m)^[ \t]*%s[ \t]*[=:]" (regexQuoteMeta (first .)) }}
{{- regexReplaceAll $name (regexFindAll (print $name ".*") (last .) -1 | last | default "") "" | trim }}
{{- end }}

{{/* The chart's authorizer, which the operator's settings may replace. */}}
{{- define "milena.authorizerSetting" -}}
{{- if and (.Values.sasl).enabled (ne (toString .Values.sasl.authorizer) "false") -}}
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
{{- end }}
{{- end }}

{{/* The SCRAM users with a password in the secret for users, separated by spaces. */}}
{{- define "milena.users" -}}
{{ concat (.Values.sasl.admins | default list) (.Values.sasl.users | default list) | uniq | join " " }}
{{- end }}

{{- define "milena.metricsSecret" -}}
{{ .Values.metrics.secretName | default (print (include "milena.name" .) "-metrics") }}
{{- end }}

{{/* Takes a listener's name, its protocol and the operator's settings. Empty if anybody can connect. */}}
{{- define "milena.authenticates" -}}
{{- $clientAuth := include "milena.valueIn" (list (printf "listener.name.%s.ssl.client.auth" (lower (first .))) (last .)) | default (include "milena.valueIn" (list "ssl.client.auth" (last .))) }}
{{- if or (hasPrefix "SASL" (index . 1)) (and (eq (index . 1) "SSL") (eq $clientAuth "required")) }}true{{ end }}
{{- end }}

{{/* What the brokers' listeners demand together, as JSON. A node's other ports demand the same. */}}
{{- define "milena.protection" -}}
{{- $own := include "milena.own" . }}
{{- $protection := dict }}
{{- range $name, $listener := omit (include "milena.allListeners" . | fromJson) "CONTROLLER" }}
{{- if hasSuffix "SSL" $listener.protocol }}{{ $_ := set $protection "tls" true }}{{ end }}
{{- if include "milena.authenticates" (list $name $listener.protocol $own) }}{{ $_ := set $protection "authentication" true }}{{ end }}
{{- end }}
{{- toJson $protection }}
{{- end }}

{{/* Lists what the operator must decide before the release can run safely, one item per line. */}}
{{- define "milena.accessProblems" -}}
{{- $own := include "milena.own" . }}
{{- $listeners := include "milena.allListeners" . | fromJson }}
{{- $protection := include "milena.protection" . | fromJson }}
{{- $isBefore08 := include "milena.isBefore08" . }}

{{- if $isBefore08 }}
{{- range include "milena.installedSetting" (list "listener.security.protocol.map" .) | splitList "," }}
{{- $installed := splitList ":" . | last }}
{{- with get $listeners (splitList ":" . | first) }}
{{- if and (ne .protocol $installed) (not (index $.Values.listeners .key).protocol) }}
- listeners.{{ .key }}.protocol now follows tls and sasl, which would change it from {{ $installed }} to {{ .protocol }}. Set it to one of the two.
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- if int .Values.replicaCount }}
{{- with $listeners.EXTERNAL }}
{{- if not (include "milena.authenticates" (list "EXTERNAL" .protocol $own)) }}
- The external listener would admit anybody, because its protocol is {{ .protocol }}. Set sasl.enabled=true and listeners.external.protocol=SASL_SSL. For client certificates, use SSL, and set listener.name.external.ssl.client.auth=required under config.
{{- end }}
{{- end }}
{{- $controller := $listeners.CONTROLLER.protocol }}
{{- $isWeak := or (and $protection.tls (not (hasSuffix "SSL" $controller))) (and $protection.authentication (eq $controller "PLAINTEXT")) }}
{{- if and $isWeak (ne (include "milena.valueIn" (list "milena.remote.firewalled" $own)) "true") }}
- The controller listener ({{ $controller }}) gives access to the whole cluster, and is weaker than the other listeners. Set listeners.controller.protocol={{ ternary "SSL" "SASL_PLAINTEXT" (hasKey $protection "tls") }}; a running release must first stop with replicaCount=0. Or, if your network plugin enforces the NetworkPolicy, set config.milena.remote.firewalled=true.
{{- end }}
{{- end }}

{{- $superUsers := include "milena.valueIn" (list "super.users" $own) }}
{{- $needed := (.Values.sasl).admins | default list }}
{{- if and (include "milena.authorizerSetting" .) (not (regexMatch "(?m)^\\s*authorizer\\.class\\.name" $own)) }}
{{- $installed := include "milena.installed" . }}
{{- /* helm template can't see the installed release, but its users have a secret of their own. */}}
{{- $mayBeNew := ternary (and .Values.sasl.secretName (not .Values.sasl.admins)) (not (contains "authorizer.class.name" $installed)) (empty $installed) }}
{{- $interBroker := get $listeners (include "milena.interBroker" .) }}
{{- if and $mayBeNew (not (kindIs "bool" .Values.sasl.authorizer)) }}
- sasl.enabled adds an authorizer, which denies everything to clients without ACLs. To go on without one, set sasl.authorizer=false. To add it, set sasl.authorizer=true, and name an administrator in sasl.admins; for a release in use, see 'Secure a running release' in docs/kubernetes.md.
{{- else if and $installed $mayBeNew (ne (include "milena.interBroker" .) (include "milena.installedSetting" (list "inter.broker.listener.name" .))) }}
- The authorizer would deny replication over the earlier inter-broker listener. Set sasl.authorizer=false until this rollout has finished.
{{- else if hasPrefix "SASL" $interBroker.protocol }}
{{- $needed = prepend $needed "broker" }}
{{- else if not $superUsers }}
- The authorizer would deny replication, because listeners.{{ $interBroker.key }}.protocol is {{ $interBroker.protocol }}. Use a protocol with SASL, or set sasl.authorizer=false.
{{- end }}
{{- end }}
{{- range $needed }}
{{- if and $superUsers (not (has (print "User:" .) (nospace $superUsers | splitList ";"))) }}
- Your super.users replaces the chart's, so add User:{{ . }} to it.
{{- end }}
{{- end }}

{{- if .Values.metrics.serviceMonitor.enabled }}
{{- if and (not .Values.metrics.serviceMonitor.endpoint) (or (and $protection.tls (not (.Values.tls).enabled)) (and $protection.authentication (not (.Values.sasl).enabled))) }}
- The metrics need the TLS and the credentials of the listeners, which the chart has not made. Put Prometheus's tlsConfig, and its basicAuth or authorization, under metrics.serviceMonitor.endpoint.
{{- end }}
{{- else if and $isBefore08 $protection .Values.metrics.enabled }}
- The metrics now need the TLS and the credentials of the listeners, which pod annotations can't give to Prometheus. Set metrics.serviceMonitor.enabled=true. Or set metrics.enabled=false, and add the scrape job of 'Scrape a secured release' in docs/kubernetes.md.
{{- end }}
{{- end }}
