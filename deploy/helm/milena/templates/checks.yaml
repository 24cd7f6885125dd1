{{- /* Rejects changes that would stop the cluster, or fail halfway, before anything is changed. */}}
{{- /* Most checks compare with the StatefulSets, so they fail to protect a release that lacks one. */}}
{{- if and .Release.IsUpgrade (not (.Values.upgrade).force) }}
{{- $names := list (include "milena.name" .) }}
{{- if (.Values.dedicatedControllers).enabled }}{{ $names = append $names (include "milena.dedicated" .) }}{{ end }}
{{- range $names }}
{{- if and (not (lookup "apps/v1" "StatefulSet" $.Release.Namespace .)) (lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s-0" .)) }}
{{- if ne (include "milena.valuesChecksum" $) (include "milena.serviceAnnotation" (list "milena/values" $)) }}
{{- fail (printf "The StatefulSet %s is missing, so only the volumes' size may change. Use --reuse-values and the installed version of the chart. If the other values are the same, set upgrade.force=true, and reset it afterwards" .) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- $count := int .Values.replicaCount }}
{{- $controllers := int (include "milena.controllers" .) }}
{{- $isDedicated := (.Values.dedicatedControllers).enabled | default false }}
{{- if and $count (not $isDedicated) (lt $count $controllers) }}
{{- fail (printf "replicaCount must be at least %d, the number of controllers; or 0 to stop all nodes" $controllers) }}
{{- end }}

{{- with include "milena.installedVoters" . }}
{{- if ne (hasPrefix "1000@" .) $isDedicated }}
{{- fail "dedicatedControllers.enabled can't change after the installation" }}
{{- end }}
{{- if lt $controllers (len (splitList "," .)) }}
{{- fail (printf "controllerCount can't be lowered; it is %d" (len (splitList "," .))) }}
{{- end }}
{{- if not (hasPrefix . (include "milena.voters" $)) }}
{{- fail "listeners.controller.port can't change after the installation" }}
{{- end }}
{{- end }}

{{- if and $isDedicated (not .Values.dedicatedControllers.size) }}
{{- fail "dedicatedControllers needs heap, resources and size" }}
{{- end }}

{{- $listeners := include "milena.allListeners" . | fromJson }}
{{- $ports := list (int .Values.http.port) }}
{{- if (.Values.schemaRegistry).enabled }}{{ $ports = append $ports (int .Values.schemaRegistry.port) }}{{ end }}
{{- $config := include "milena.settings" (dict "prefix" "" "values" .Values.config) }}
{{- $hasOwn := or .Values.existingSecret (regexMatch "(?m)^[^=]*(ssl|sasl)\\." $config) }}
{{- /* JVM options can name a JAAS file, but a release that has the chart's users relies on those. */}}
{{- $hasJaas := or (regexMatch "auth.login.config|valueFrom" (toYaml .Values.extraEnvVars)) (and .Values.extraEnvVarsSecret (not (contains "User:broker" (include "milena.installed" .)))) }}
{{- range $name, $listener := $listeners }}
{{- $ports = append $ports (int $listener.port) }}
{{- range $part, $value := dict "SSL" "tls" "SASL" "sasl" }}
{{- if and (contains $part $listener.protocol) (not (get ($.Values.AsMap) $value | default dict).enabled) (not $hasOwn) (not (and $hasJaas (eq $part "SASL"))) }}
{{- fail (printf "The listener %s has the protocol %s, so it needs %s.enabled or existingSecret" $name $listener.protocol $value) }}
{{- end }}
{{- end }}
{{- end }}
{{- if ne (len $ports) (len (uniq $ports)) }}
{{- fail "The listeners, http and schemaRegistry need different ports" }}
{{- end }}

{{- $directories := include "milena.directories" $config | splitList "," }}
{{- range $directories }}
{{- if not (or (hasPrefix "/var/lib/milena/" (print . "/")) $.Values.extraVolumeMounts) }}
{{- fail (printf "log.dirs or metadata.log.dir names %s, which is not on the volume /var/lib/milena" .) }}
{{- end }}
{{- end }}

{{- range $resources := list .Values.resources (.Values.dedicatedControllers).resources }}
{{- range $name, $request := ($resources).requests }}
{{- $limit := get ($resources.limits | default dict) $name }}
{{- if and $request $limit (gt (include "milena.quantity" $request | float64) (include "milena.quantity" $limit | float64)) }}
{{- fail (printf "The %s limit %v is below the request %v" $name $limit $request) }}
{{- end }}
{{- end }}
{{- end }}

{{- /* JVM options override the heap, and those in a secret can't be seen. */}}
{{- $mayOverrideHeap := .Values.extraEnvVarsSecret }}
{{- range .Values.extraEnvVars }}
{{- if or (eq .name "MILENA_HEAP") (regexMatch "-Xmx|-XX:Max(HeapSize|RAM)" (toString .value)) (and .valueFrom (regexMatch "_OPT(ION)?S$" .name)) }}
{{- $mayOverrideHeap = true }}
{{- end }}
{{- end }}
{{- range $prefix, $_ := ternary (dict "" .Values "dedicatedControllers." .Values.dedicatedControllers) (dict "" .Values) $isDedicated }}
{{- $heap := include "milena.text" .heap }}
{{- $bytes := include "milena.quantity" (regexReplaceAll "([KMGT])$" (upper $heap) "${1}i") | float64 | int64 }}
{{- if and $heap (lt $bytes 33554432) }}
{{- fail (printf "%sheap is %s, but a node needs at least 32m" $prefix $heap) }}
{{- end }}
{{- $limit := ((.resources).limits).memory }}
{{- if and $limit (not $mayOverrideHeap) (ge $bytes (include "milena.quantity" $limit | float64 | int64)) }}
{{- fail (printf "%sheap is %s, so %sresources.limits.memory must be more than %s; three times the heap is a good start" $prefix $heap $prefix (include "milena.text" $limit)) }}
{{- end }}
{{- end }}

{{- $installed := dict }}
{{- $isRunning := false }}
{{- $isRolling := false }}
{{- $sizes := dict (include "milena.name" .) .Values.persistence.size (include "milena.dedicated" .) (.Values.dedicatedControllers).size }}
{{- range $name, $size := $sizes }}
{{- with and $.Release.IsUpgrade (lookup "apps/v1" "StatefulSet" $.Release.Namespace $name) }}
{{- $installed = . }}
{{- $claim := (first .spec.volumeClaimTemplates).spec }}
{{- if ne ($claim.storageClassName | default "") $.Values.persistence.storageClass }}
{{- fail "persistence.storageClass can't change after the installation" }}
{{- end }}
{{- if ne (include "milena.quantity" $claim.resources.requests.storage) (include "milena.quantity" $size) }}
{{- fail (printf "The size of the volumes of %s must stay %s. See 'Enlarge the volumes' in docs/kubernetes.md" $name $claim.resources.requests.storage) }}
{{- end }}
{{- $ready := int (dig "status" "readyReplicas" 0 .) }}
{{- if and (not (first .spec.template.spec.containers).lifecycle) $count (not ($.Values.upgrade).force) $ready (lt $ready (int .spec.replicas)) }}
{{- fail (printf "Only %d of the %d pods of %s are ready, and those of a chart before 0.5 don't wait for each other. Wait, or set upgrade.force=true" $ready (int .spec.replicas) $name) }}
{{- end }}
{{- $isRunning = or $isRunning (gt (int (dig "status" "replicas" 0 .)) 0) }}
{{- $isRolling = or $isRolling (lt (int (dig "status" "updatedReplicas" 0 .)) (int .spec.replicas)) }}
{{- end }}
{{- end }}

{{- $emptied := list }}
{{- range (.Values.upgrade).emptiedLogDirs }}
{{- if has (clean .) (rest $directories) }}
{{- fail (printf "%s is in log.dirs, so remove it from upgrade.emptiedLogDirs" .) }}
{{- end }}
{{- $emptied = append $emptied (clean .) }}
{{- end }}
{{- if or $installed (include "milena.installed" .) }}
{{- $before := dig "metadata" "annotations" "milena/directories" (include "milena.installed" . | include "milena.directories") $installed | splitList "," }}
{{- range rest $before }}
{{- if not (has . (concat (rest $directories) $emptied)) }}
{{- fail (printf "log.dirs must keep %s, or the brokers start without its records. If you have emptied it on all brokers, list it in upgrade.emptiedLogDirs" .) }}
{{- end }}
{{- end }}
{{- if ne (first $before) (first $directories) }}
{{- fail (printf "The metadata log is in %s, so that must be metadata.log.dir or the first of log.dirs" (first $before)) }}
{{- end }}
{{- end }}

{{- $brokers := int (include "milena.installedBrokers" .) }}
{{- if and $count (lt $count $brokers) (not $isRunning) }}
{{- fail (printf "Only running brokers can be drained. Start all %d first, and then lower replicaCount" $brokers) }}
{{- end }}

{{- with include "milena.accessProblems" . }}
{{- fail (print "Change these values first:" .) }}
{{- end }}

{{- /* During a rollout, old and new pods must reach each other. A single pod has no others. */}}
{{- if and $count $isRunning (or $isDedicated (gt $count 1) (gt $brokers 1)) (not (.Values.upgrade).force) }}
{{- $before := dig "metadata" "annotations" "milena/protocols" (include "milena.installedSetting" (list "listener.security.protocol.map" .)) $installed | splitList "," }}
{{- $after := include "milena.protocols" . | splitList "," }}
{{- $used := dig "metadata" "annotations" "milena/inter-broker" "CLIENT" $installed }}
{{- $next := include "milena.interBroker" . }}
{{- range $listener := concat $before $after }}
{{- $name := splitList ":" $listener | first }}
{{- if and (has $name (list $used $next "CONTROLLER")) (not (and (has $listener $before) (has $listener $after))) }}
{{- fail (printf "The nodes reach each other over the listener %s, so a rollout can't add, remove or change it. Unless you set its protocol, that follows tls and sasl. See 'Change a listener' in docs/kubernetes.md" $name) }}
{{- end }}
{{- range $volume := $installed.spec.template.spec.volumes }}
{{- $part := get (dict "tls" "SSL" "users" "SASL") $volume.name }}
{{- if and $part (has $name (list $used $next "CONTROLLER")) (contains $part $listener) }}
{{- if ne (toString ($volume.secret).secretName) (get (include "milena.secrets" $ | fromJson) $volume.name) }}
{{- fail (printf "The nodes authenticate each other with the secret %s. To replace it, stop them with replicaCount=0 first" ($volume.secret).secretName) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if and $isRolling (ne (toJson (list $before $used)) (toJson (list $after $next))) }}
{{- fail "Some pods still run with earlier settings. Change the listeners when the rollout has finished" }}
{{- end }}
{{- end }}
