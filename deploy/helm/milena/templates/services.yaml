# Clients bootstrap through this service, from any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "milena.name" . }}
  labels:
    {{- include "milena.labels" . | nindent 4 }}
  annotations:
    milena/brokers: {{ int .Values.replicaCount | default (include "milena.installedBrokers" .) | quote }}
    milena/values: {{ include "milena.valuesChecksum" . | quote }}
spec:
  selector:
    {{- include "milena.selector" . | nindent 4 }}
  ports:
    - name: client
      port: {{ .Values.listeners.client.port }}
      targetPort: client
    {{- with (include "milena.listeners" . | fromJson).INTERNAL }}
    - name: internal
      port: {{ int .port }}
      targetPort: internal
    {{- end }}
    - name: http
      port: {{ .Values.http.port }}
      targetPort: http
    {{- if (.Values.schemaRegistry).enabled }}
    - name: registry
      port: {{ .Values.schemaRegistry.port }}
      targetPort: registry
    {{- end }}
---
# This service gives each node a DNS name. Nodes must resolve each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "milena.nodes" . }}
  labels:
    {{- include "milena.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "milena.selector" . | nindent 4 }}
  ports:
    - name: client
      port: {{ .Values.listeners.client.port }}
      targetPort: client
    - name: controller
      port: {{ .Values.listeners.controller.port }}
      targetPort: controller
{{- if (.Values.dedicatedControllers).enabled }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "milena.dedicated" . }}
  labels:
    {{- include "milena.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "milena.dedicatedSelector" . | nindent 4 }}
  ports:
    - name: controller
      port: {{ .Values.listeners.controller.port }}
      targetPort: controller
    - name: http
      port: {{ .Values.http.port }}
      targetPort: http
{{- end }}
{{- with .Values.listeners.external }}
{{- if .enabled }}
{{- if and (int $.Values.replicaCount) (ne (len .hosts) (int $.Values.replicaCount)) }}
{{- fail "listeners.external.hosts needs one host:port for each node" }}
{{- end }}
{{- range $id := until (int $.Values.replicaCount) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "milena.name" $ }}-external-{{ $id }}
  labels:
    {{- include "milena.labels" $ | nindent 4 }}
  {{- with $.Values.listeners.external.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $.Values.listeners.external.type }}
  {{- if ne $.Values.listeners.external.type "ClusterIP" }}
  externalTrafficPolicy: {{ $.Values.listeners.external.trafficPolicy | default "Cluster" }}
  {{- end }}
  # A node leads partitions while others of its replicas still catch up, and clients must reach it then.
  publishNotReadyAddresses: true
  selector:
    {{- include "milena.selector" $ | nindent 4 }}
    statefulset.kubernetes.io/pod-name: {{ include "milena.name" $ }}-{{ $id }}
  ports:
    - name: external
      port: {{ $.Values.listeners.external.port }}
      targetPort: external
      {{- if gt (len $.Values.listeners.external.nodePorts) $id }}
      nodePort: {{ index $.Values.listeners.external.nodePorts $id }}
      {{- end }}
{{- end }}
{{- end }}
{{- end }}
