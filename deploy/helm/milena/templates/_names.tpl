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
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{- define "milena.labels" -}}
{{ include "milena.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
helm.sh/chart: {{ .Chart.Name }}-{{ .Chart.Version }}
{{- end }}

{{- define "milena.dedicated" -}}
{{ include "milena.name" . | trunc 41 | trimSuffix "-" }}-controller
{{- end }}

{{/* Dedicated controllers must not match the brokers' selector. */}}
{{- define "milena.dedicatedSelector" -}}
app.kubernetes.io/name: milena-controller
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{- define "milena.jobSelector" -}}
app.kubernetes.io/name: milena-job
app.kubernetes.io/instance: {{ quote .Release.Name }}
{{- end }}

{{- define "milena.image" -}}
image: "{{ .Values.image.repository }}:{{ include "milena.text" (.Values.image.tag | default .Chart.AppVersion) }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
{{- end }}
