{{- /* Helm runs these around a change. They connect as the brokers do. */}}
{{- $count := int .Values.replicaCount }}
{{- $jobs := list }}
{{- $removed := untilStep $count (int (include "milena.installedBrokers" .)) 1 | join " " }}
{{- if and $count $removed }}
{{- $jobs = append $jobs (dict "name" "drain" "hook" "pre-upgrade") }}
{{- $jobs = append $jobs (dict "name" "unregister" "hook" "post-upgrade") }}
{{- end }}
{{- if and (include "milena.runs" .) (.Values.sasl).enabled }}
{{- $jobs = append $jobs (dict "name" "users" "hook" "post-install,post-upgrade,post-rollback") }}
{{- end }}
{{- $listener := get (include "milena.listeners" . | fromJson) (include "milena.interBroker" .) }}
{{- range $job := $jobs }}
{{- with $ }}
{{- $secrets := include "milena.secrets" . | fromJson }}
{{- if eq $job.name "users" }}{{ $_ := set $secrets "metrics" (include "milena.metricsSecret" .) }}{{ end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ include "milena.name" . }}-{{ $job.name }}
  labels:
    {{- include "milena.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: {{ $job.hook }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
spec:
  backoffLimit: {{ ternary 0 6 (eq $job.name "drain") }}
  {{- if eq $job.name "users" }}
  # Helm leaves a hook's job when it uninstalls the release.
  activeDeadlineSeconds: 3600
  {{- end }}
  template:
    metadata:
      labels:
        {{- include "milena.jobSelector" . | nindent 8 }}
        {{- include "milena.strings" .Values.podLabels | nindent 8 }}
      annotations:
        {{- include "milena.strings" .Values.podAnnotations | nindent 8 }}
    spec:
      restartPolicy: Never
      {{- include "milena.pod" . | nindent 6 }}
      containers:
        - name: milena
          {{- include "milena.image" . | nindent 10 }}
          command:
            - sh
            - -ec
            - |
              {
                echo security.protocol={{ $listener.protocol }}
                {{- if (.Values.tls).enabled }}
                echo ssl.truststore.type=PEM
                echo ssl.truststore.location=/etc/milena/tls/ca.crt
                {{- end }}
                {{- if and (.Values.sasl).enabled (hasPrefix "SASL" $listener.protocol) }}
                echo sasl.mechanism=PLAIN
                echo "sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username=broker password=\"$(cat /etc/milena/users/broker)\";"
                {{- end }}
                [ ! -f /etc/milena/secrets/client.properties ] || cat /etc/milena/secrets/client.properties
              } >/tmp/client.properties
              ask() {
                milena "$@" --client-config /tmp/client.properties --bootstrap {{ include "milena.name" . }}.{{ .Release.Namespace }}.svc:{{ int $listener.port }}
              }
              {{- if eq $job.name "users" }}
              {{- $earlier := list }}
              {{- if and (include "milena.isBefore08" .) (not .Values.sasl.secretName) }}
              {{- $earlier = lookup "v1" "Secret" .Release.Namespace (print (include "milena.name" .) "-users") | dig "data" dict | keys }}
              {{- end }}
              # This number of iterations marks the chart's users in the cluster itself, so that neither a
              # failed upgrade nor helm template loses track of them. A chart before 0.8 marked none.
              mark=4099
              unmarked=" {{ without $earlier "broker" | sortAlpha | join " " }} "
              users="{{ include "milena.users" . }}"
              metrics=$(cat /etc/milena/metrics/username)
              until known=$(ask users list); do sleep 2; done
              removed=$(echo "$known" | awk -v mark=$mark -v unmarked="$unmarked" -v listed=" $users $metrics " \
                'NF == 3 && $2 ~ /^SCRAM-/ && ($3 == mark || index(unmarked, " " $1 " ")) && !index(listed, " " $1 " ") { print $1 }')
              [ -z "$removed" ] || ask users delete $removed
              for user in $users; do
                ask users set "$user" --iterations $mark <"/etc/milena/users/$user"
              done
              ask users set "$metrics" --iterations $mark </etc/milena/metrics/password
              {{- $settings := print (include "milena.authorizerSetting" .) "\n" (include "milena.own" .) }}
              {{- if include "milena.valueIn" (list "authorizer.class.name" $settings) | hasSuffix ".StandardAuthorizer" }}
              # The rollout that adds the authorizer may not have finished.
              until acls=$(ask acls list --cluster); do sleep 5; done
              {{- if eq (include "milena.valueIn" (list "allow.everyone.if.no.acl.found" $settings) | lower) "true" }}
              # The cluster's first ACL would lock out all other users.
              echo "$acls" | grep -q '^cluster ' || exit 0
              {{- end }}
              until ask acls allow "$metrics" describe --cluster; do sleep 5; done
              {{- end }}
              {{- else }}
              # A pod that has never started is no broker.
              registered() {
                nodes=$(ask cluster nodes --json)
                ids=
                for id in {{ $removed }}; do
                  if echo "$nodes" | grep -Eq "\"node\" ?: ?$id\b"; then ids="$ids $id"; fi
                done
              }
              registered
              {{- if eq $job.name "drain" }}
              [ -z "$ids" ] || ask reassign drain $ids
              {{- else }}
              while [ -n "$ids" ]; do
                sleep 5
                ask reassign drain $ids
                registered
              done
              {{- end }}
              {{- end }}
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 512Mi}
          securityContext:
            {{- include "milena.containerSecurity" . | nindent 12 }}
          volumeMounts:
            - name: tmp
              mountPath: /tmp
            {{- range $directory, $_ := $secrets }}
            - name: {{ $directory }}
              mountPath: /etc/milena/{{ $directory }}
              readOnly: true
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {}
        {{- range $directory, $secret := $secrets }}
        - name: {{ $directory }}
          secret:
            secretName: {{ $secret }}
            optional: true # the same upgrade may create it
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
{{- end }}
{{- end }}
