{{- define "milena.name" -}}
{{- if contains "milena" .Release.Name }}{{ .Release.Name | trunc 52 | trimSuffix "-" }}
{{- else }}{{ printf "%s-milena" .Release.Name | trunc 52 | trimSuffix "-" }}{{ end }}
{{- end }}

{{- define "milena.nodes" -}}
{{ include "milena.name" . }}-nodes
{{- end }}

{{/* These labels select a release's pods. They can't change after the installation. */}}
{{- define "milena.selector" -}}
app.kubernetes.io/name: milena
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{- define "milena.labels" -}}
{{ include "milena.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{/* Two controllers would be worse than one: both would have to be up. */}}
{{- define "milena.controllers" -}}
{{ if lt (int .Values.replicaCount) 3 }}1{{ else }}3{{ end }}
{{- end }}

{{- define "milena.voters" -}}
{{- $voters := list }}
{{- range $id := until (int (include "milena.controllers" .)) }}
{{- $voters = append $voters (printf "%d@%s-%d.%s.%s.svc:%d" $id (include "milena.name" $) $id (include "milena.nodes" $) $.Release.Namespace (int $.Values.listeners.controller.port)) }}
{{- end }}
{{- join "," $voters }}
{{- end }}
