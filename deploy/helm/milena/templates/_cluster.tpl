{{/*
helm upgrade --reuse-values drops the defaults of values that an earlier chart did not have, so
templates read those with parentheses and defaults.
*/}}

{{/* The settings of the installed release; empty before the installation, and for helm template. */}}
{{- define "milena.installed" -}}
{{ if .Release.IsUpgrade }}{{ dig "data" "server.properties" "" (lookup "v1" "ConfigMap" .Release.Namespace (include "milena.name" .)) }}{{ end }}
{{- end }}

{{/* "true" while a release of a chart before 0.8 is upgraded. */}}
{{- define "milena.isBefore08" -}}
{{- with and .Release.IsUpgrade (lookup "v1" "ConfigMap" .Release.Namespace (include "milena.name" .)) }}
{{- if dig "metadata" "labels" "app.kubernetes.io/version" "0.0.0" . | semverCompare "<0.8.0-0" }}true{{ end }}
{{- end }}
{{- end }}

{{/* Takes a setting's name and the root. */}}
{{- define "milena.installedSetting" -}}
{{- range regexFindAll (printf "(?m)^%s=.*" (regexQuoteMeta (first .))) (include "milena.installed" (last .)) 1 }}{{ splitList "=" . | last }}{{ end }}
{{- end }}

{{/* Takes settings, and lists the metadata directory and then the log directories. */}}
{{- define "milena.directories" -}}
{{- $logs := regexFindAll "(?m)^log\\.dirs=.*" . -1 | last | default "/var/lib/milena/data" | trimPrefix "log.dirs=" | splitList "," }}
{{- $metadata := regexFindAll "(?m)^metadata\\.log\\.dir=.+" . -1 | last | default (first $logs) | trimPrefix "metadata.log.dir=" }}
{{- clean (trim $metadata) }}{{ range $logs }},{{ clean (trim .) }}{{ end }}
{{- end }}

{{/* Empty if no release is installed. */}}
{{- define "milena.installedVoters" -}}
{{- $set := and .Release.IsUpgrade (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "milena.name" .)) | default dict }}
{{- dig "metadata" "annotations" "milena/voters" (include "milena.installedSetting" (list "controller.quorum.voters" .)) $set }}
{{- end }}

{{- define "milena.installedControllers" -}}
{{- with include "milena.installedVoters" . }}{{ len (splitList "," .) }}{{ end }}
{{- end }}

{{/* Takes a name and the root. The Service stays while a StatefulSet is replaced to enlarge its volumes. */}}
{{- define "milena.serviceAnnotation" -}}
{{- $root := last . }}
{{- if $root.Release.IsUpgrade }}{{ dig "metadata" "annotations" (first .) "" (lookup "v1" "Service" $root.Release.Namespace (include "milena.name" $root)) }}{{ end }}
{{- end }}

{{/* Identifies the values that must not change meanwhile. Helm keeps nulls only at times, so they don't count. */}}
{{- define "milena.valuesChecksum" -}}
{{- $values := toJson .Values | fromJson }}
{{- range $part, $key := dict "persistence" "size" "dedicatedControllers" "size" "upgrade" "force" }}
{{- $_ := unset (get $values $part | default dict) $key }}
{{- end }}
{{- include "milena.settings" (dict "prefix" "" "values" $values) | sha256sum }}
{{- end }}

{{/* The number of brokers that may have replicas, also while the release is stopped. */}}
{{- define "milena.installedBrokers" -}}
{{- with and .Release.IsUpgrade (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "milena.name" .)) }}
{{- .spec.replicas | default (dig "annotations" "milena/brokers" 0 .metadata) }}
{{- else }}
{{- include "milena.serviceAnnotation" (list "milena/brokers" $) }}
{{- end }}
{{- end }}

{{/* Empty while the release runs no nodes. */}}
{{- define "milena.runs" -}}
{{ if and (int .Values.replicaCount) (not (.Values.recovery).enabled) }}true{{ end }}
{{- end }}

{{/* Two controllers would be worse than one, because both would have to be up. */}}
{{- define "milena.controllers" -}}
{{- $three := or (.Values.dedicatedControllers).enabled (ge (int .Values.replicaCount) 3) }}
{{- $installed := int (include "milena.installedControllers" .) }}
{{- $stopped := and (eq (int .Values.replicaCount) 0) $installed }}
{{- .Values.controllerCount | default $stopped | default (max $installed (ternary 3 1 $three)) }}
{{- end }}

{{/* "true" in a new installation, and from then on. An older release keeps Kafka's default. */}}
{{- define "milena.balances" -}}
{{- with include "milena.installed" . }}{{ contains "# A default of new installations." . }}{{ else }}{{ $.Release.IsInstall }}{{ end }}
{{- end }}

{{/* Dedicated controllers have the ids from 1000 on. */}}
{{- define "milena.voters" -}}
{{- $voters := list }}
{{- range $index := until (int (include "milena.controllers" .)) }}
{{- $node := printf "%d@%s-%d.%s" $index (include "milena.name" $) $index (include "milena.nodes" $) }}
{{- if ($.Values.dedicatedControllers).enabled }}
{{- $node = printf "%d@%s-%d.%[2]s" (add 1000 $index) (include "milena.dedicated" $) $index }}
{{- end }}
{{- $voters = append $voters (printf "%s.%s.svc:%d" $node $.Release.Namespace (int $.Values.listeners.controller.port)) }}
{{- end }}
{{- join "," $voters }}
{{- end }}

{{/* Takes a key of listeners and the root. The controller's TLS also authenticates the nodes. */}}
{{- define "milena.protocol" -}}
{{- $key := first . }}
{{- $values := (last .).Values }}
{{- $tls := or ($values.tls).enabled (eq $key "external") | default false }}
{{- $sasl := and ($values.sasl).enabled (not (and $tls (eq $key "controller"))) | default false }}
{{- (index $values.listeners $key).protocol | default (print (ternary "SASL_" "" $sasl) (ternary "SSL" "PLAINTEXT" $tls)) }}
{{- end }}

{{/* The listeners that brokers open inside Kubernetes, as JSON, by their names. */}}
{{- define "milena.listeners" -}}
{{- $listeners := dict "CLIENT" (dict "key" "client" "port" .Values.listeners.client.port "protocol" (include "milena.protocol" (list "client" .))) }}
{{- with .Values.listeners.interBroker }}
{{- if .enabled }}
{{- $_ := set $listeners "INTERNAL" (dict "key" "interBroker" "port" (.port | default 9091) "protocol" (include "milena.protocol" (list "interBroker" $))) }}
{{- end }}
{{- end }}
{{- toJson $listeners }}
{{- end }}

{{/* The same with the controller listener, and the external one. */}}
{{- define "milena.allListeners" -}}
{{- $listeners := include "milena.listeners" . | fromJson }}
{{- range $key := ternary (list "controller" "external") (list "controller") (.Values.listeners.external.enabled | default false) }}
{{- $_ := set $listeners (upper $key) (dict "key" $key "port" (index $.Values.listeners $key).port "protocol" (include "milena.protocol" (list $key $))) }}
{{- end }}
{{- toJson $listeners }}
{{- end }}

{{/* The name of the listener over which the brokers replicate. */}}
{{- define "milena.interBroker" -}}
{{- $own := .Values.listeners.interBroker | default dict }}
{{- ternary "INTERNAL" "CLIENT" (and ($own.enabled | default false) (dig "used" true $own)) }}
{{- end }}

{{- define "milena.protocols" -}}
CLIENT:{{ include "milena.protocol" (list "client" .) }},EXTERNAL:{{ include "milena.protocol" (list "external" .) }},CONTROLLER:{{ include "milena.protocol" (list "controller" .) }}
{{- with (include "milena.listeners" . | fromJson).INTERNAL }},INTERNAL:{{ .protocol }}{{ end }}
{{- end }}
