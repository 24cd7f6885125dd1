{{- $replicas := min 3 (int .Values.replicaCount) }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "milena.name" . }}
  labels:
    {{- include "milena.labels" . | nindent 4 }}
data:
  server.properties: |
    controller.quorum.voters={{ include "milena.voters" . }}
    controller.listener.names=CONTROLLER
    controller.quorum.auto.join.enable=true
    inter.broker.listener.name={{ include "milena.interBroker" . }}
    listener.security.protocol.map={{ include "milena.protocols" . }}
    log.dirs=/var/lib/milena/data
    default.replication.factor={{ $replicas }}
    min.insync.replicas={{ max 1 (sub $replicas 1) }}
    offsets.topic.replication.factor={{ $replicas }}
    transaction.state.log.replication.factor={{ $replicas }}
    transaction.state.log.min.isr={{ max 1 (sub $replicas 1) }}
    share.coordinator.state.topic.replication.factor={{ $replicas }}
    share.coordinator.state.topic.min.isr={{ max 1 (sub $replicas 1) }}
    milena.http.listener=0.0.0.0:{{ .Values.http.port }}
    milena.remote.port={{ .Values.listeners.controller.port }}
    milena.readiness.timeout.seconds=2147483647
    {{- if eq (include "milena.balances" .) "true" }}
    # A default of new installations.
    milena.balancer.enable=true
    {{- end }}
    {{- if (.Values.schemaRegistry).enabled }}
    milena.rest.listener=0.0.0.0:{{ .Values.schemaRegistry.port }}
    {{- end }}
    {{- if (.Values.tls).enabled }}
    ssl.keystore.type=PEM
    ssl.keystore.location=/tmp/node.pem
    ssl.truststore.type=PEM
    ssl.truststore.location=/etc/milena/tls/ca.crt
    {{- end }}
    {{- if (.Values.sasl).enabled }}
    sasl.enabled.mechanisms=SCRAM-SHA-256,SCRAM-SHA-512
    sasl.mechanism.inter.broker.protocol=PLAIN
    super.users=User:broker{{ range .Values.sasl.admins }};User:{{ . }}{{ end }}
    {{- with include "milena.authorizerSetting" . }}
    {{ . }}
    {{- end }}
    {{- if hasPrefix "SASL" (include "milena.protocol" (list "controller" .)) }}
    sasl.mechanism.controller.protocol=PLAIN
    {{- end }}
    {{- end }}
    {{- include "milena.settings" (dict "prefix" "" "values" .Values.config) | trim | nindent 4 }}
  {{- if (.Values.recovery).enabled }}
  recovery: ""
  {{- end }}
  # Runs in each pod, whose name ends in its index. A dedicated controller has an argument.
  start.sh: |
    set -eu
    id=${HOSTNAME##*-}
    dedicated=${1:-}
    own=$HOSTNAME.{{ include "milena.nodes" . }}.{{ .Release.Namespace }}.svc
    settings=${SETTINGS:-/etc/milena}
    listeners=CLIENT://:{{ .Values.listeners.client.port }}
    advertised=CLIENT://$own:{{ .Values.listeners.client.port }}
    {{- with (include "milena.listeners" . | fromJson).INTERNAL }}
    listeners=$listeners,INTERNAL://:{{ int .port }}
    advertised=$advertised,INTERNAL://$own:{{ int .port }}
    {{- end }}
    {{- if .Values.listeners.external.enabled }}
    set -- {{ range .Values.listeners.external.hosts }}{{ . | squote }} {{ end }}
    [ -n "$dedicated" ] || shift "$id"
    listeners=$listeners,EXTERNAL://:{{ .Values.listeners.external.port }}
    advertised=$advertised,EXTERNAL://$1
    {{- end }}
    roles=broker
    voters=
    if [ -n "$dedicated" ]; then
      id=$((1000 + id))
      roles=controller
      listeners=CONTROLLER://:{{ .Values.listeners.controller.port }}
      advertised=CONTROLLER://$HOSTNAME.{{ include "milena.dedicated" . }}.{{ .Release.Namespace }}.svc:{{ .Values.listeners.controller.port }}
    elif [ "$id" -lt {{ ternary 0 (include "milena.controllers" .) (eq true ((.Values.dedicatedControllers).enabled | default false)) }} ]; then
      roles=broker,controller
      listeners=$listeners,CONTROLLER://:{{ .Values.listeners.controller.port }}
    {{- if not (.Values.dedicatedControllers).enabled }}
    {{- $metadata := include "milena.settings" (dict "prefix" "" "values" .Values.config) | include "milena.directories" | splitList "," | first }}
    elif [ -d {{ squote $metadata }}/__metadata.raft ]; then
      # A rollback lowers the number of controllers, but the quorum still counts on this one.
      roles=broker,controller
      listeners=$listeners,CONTROLLER://:{{ .Values.listeners.controller.port }}
      voters={{ include "milena.voters" . }},$id@$own:{{ .Values.listeners.controller.port }}
    {{- end }}
    fi
    {{- if (.Values.tls).enabled }}
    # Kafka's PEM keystore is one file, with the key in PKCS #8. Helm and cert-manager write PKCS #1.
    length() { printf "\\$(printf %o $(($1 / 256)))\\$(printf %o $(($1 % 256)))"; }
    key() {
      grep -q 'BEGIN RSA PRIVATE' "$1" || { cat "$1"; return; }
      bytes=$(grep -v '^-' "$1" | base64 -d | wc -c)
      echo '-----BEGIN PRIVATE KEY-----'
      {
        printf '\060\202' && length $((bytes + 22))
        printf '\002\001\000\060\015\006\011\052\206\110\206\367\015\001\001\001\005\000\004\202' && length "$bytes"
        grep -v '^-' "$1" | base64 -d
      } | base64
      echo '-----END PRIVATE KEY-----'
    }
    keystore() { { key "$settings/tls/tls.key" && echo && cat "$settings/tls/tls.crt"; } >/tmp/new.pem && mv /tmp/new.pem /tmp/node.pem; }
    keystore
    while sleep 60; do [ ! "$settings/tls/tls.crt" -nt /tmp/node.pem ] || keystore; done &
    {{- end }}
    # A console without login accepts only the host names listed here.
    names=
    for name in {{ include "milena.name" . }} {{ include "milena.nodes" . }} "$HOSTNAME.{{ include "milena.nodes" . }}"; do
      full=$name.{{ .Release.Namespace }}
      names=${names:+$names,}$name,$full,$full.svc,$full.svc.cluster.local
    done
    {
      echo "milena.http.names=$names"
      {{- if (.Values.sasl).enabled }}
      password=$(cat "$settings/users/broker")
      {{- range $name, $listener := omit (include "milena.allListeners" . | fromJson) "EXTERNAL" }}
      {{- if hasPrefix "SASL" $listener.protocol }}
      echo "listener.name.{{ lower $name }}.sasl.enabled.mechanisms=PLAIN{{ if ne $name "CONTROLLER" }},SCRAM-SHA-256,SCRAM-SHA-512{{ end }}"
      echo "listener.name.{{ lower $name }}.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=broker password=\"$password\" user_broker=\"$password\";"
      {{- end }}
      {{- end }}
      {{- end }}
      cat "$settings/server.properties"
      echo "node.id=$id"
      echo "process.roles=$roles"
      [ -z "$voters" ] || echo "controller.quorum.voters=$voters"
      echo "listeners=$listeners"
      echo "advertised.listeners=$advertised"
      [ -z "${ZONE:-}" ] || echo "broker.rack=$ZONE"
      [ ! -f "$settings/secrets/server.properties" ] || cat "$settings/secrets/server.properties"
    } >"${TMPDIR:-/tmp}/server.properties"
    trap exit TERM
    # A rollout would wait for its first node, which needs the others. So each starts by itself.
    [ ! -e "$settings/recovery" ] || echo "The node does not start while recovery.enabled is set."
    while [ -e "$settings/recovery" ]; do sleep 1; done
    "${MILENA_HOME:-/opt/milena}/bin/milena" start --config "${TMPDIR:-/tmp}/server.properties" &
    node=$!
    # Kubernetes would give a hung JVM all of the time that the guard has not used.
    trap 'kill $node; { sleep 60; kill -9 $node; } &' TERM
    wait $node || wait $node # the signal interrupts the first
