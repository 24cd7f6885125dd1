{{- if .Values.networkPolicy.enabled }}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "milena.name" . }}
  labels:
    {{- include "milena.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: {{ quote .Release.Name }}
    matchExpressions:
      - {key: app.kubernetes.io/name, operator: In, values: [milena, milena-controller]}
  policyTypes: ["Ingress"]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/instance: {{ quote .Release.Name }}
            matchExpressions:
              - {key: app.kubernetes.io/name, operator: In, values: [milena, milena-controller, milena-job]}
      ports:
        - port: controller
        {{- if (.Values.listeners.interBroker).enabled }}
        - port: internal
        {{- end }}
    - ports:
        - port: client
        - port: http
        {{- if (.Values.schemaRegistry).enabled }}
        - port: registry
        {{- end }}
        {{- if .Values.listeners.external.enabled }}
        - port: external
        {{- end }}
{{- end }}
