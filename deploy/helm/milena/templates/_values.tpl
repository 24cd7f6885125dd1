{{/*
A value as Kafka reads it. Helm holds all numbers as floats, and would print 1000000 as 1e+06. The
largest long is no float, and arrives as one more.
*/}}
{{- define "milena.text" -}}
{{- if kindIs "slice" . }}
{{- range $i, $item := . }}{{ if $i }},{{ end }}{{ include "milena.text" $item }}{{ end }}
{{- else if kindIs "float64" . }}
{{- if eq . (floor .) }}{{ printf "%.0f" . | replace "9223372036854775808" "9223372036854775807" }}
{{- else }}{{ . }}{{ end }}
{{- else if not (kindIs "invalid" .) }}{{ toString . | trim | replace "\n" " " }}
{{- end }}
{{- end }}

{{/* Renders settings as properties. `--set config.a.b=1` creates a nested map. */}}
{{- define "milena.settings" -}}
{{- range $name, $value := .values }}
{{- if kindIs "map" $value }}
{{- include "milena.settings" (dict "prefix" (print $.prefix $name ".") "values" $value) }}
{{- else if not (kindIs "invalid" $value) }}
{{ $.prefix }}{{ $name }}={{ include "milena.text" $value }}
{{- end }}
{{- end }}
{{- end }}

{{/* A quantity in bytes or cores. Kubernetes stores 1024Gi as 1Ti. */}}
{{- define "milena.quantity" -}}
{{- $text := include "milena.text" . }}
{{- $units := dict "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "P" 1e15 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 "Pi" 1125899906842624 }}
{{- printf "%.3f" (mulf (regexFind "^[0-9.]+([eE][0-9]+)?" $text) (get $units (regexFind "[A-Za-z]+$" $text) | default 1)) }}
{{- end }}

{{/* Labels or annotations, whose values must be strings. */}}
{{- define "milena.strings" -}}
{{- range $name, $value := . }}
{{ quote $name }}: {{ toString $value | quote }}
{{- end }}
{{- end }}
