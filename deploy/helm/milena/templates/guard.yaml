{{- /* What guard.sh reads. A terminating pod gets no new settings, so it must ask. */}}
{{- $name := print (include "milena.name" .) "-guard" }}
{{- if and (include "milena.runs" .) (not (.Values.upgrade).force) }}
---
# Pods wait for a safe moment to stop only while this Service exists.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels:
    {{- include "milena.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "milena.selector" . | nindent 4 }}
  ports:
    - name: guard
      port: {{ .Values.http.port }}
{{- end }}
{{- if dig "create" true (.Values.rbac | default dict) }}
---
# The pods keep their own service account, and mount this one's token. Kubernetes would not renew a
# projected token in a terminating pod.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels:
    {{- include "milena.labels" . | nindent 4 }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels:
    {{- include "milena.labels" . | nindent 4 }}
  annotations:
    kubernetes.io/service-account.name: {{ $name }}
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels:
    {{- include "milena.labels" . | nindent 4 }}
rules:
  - apiGroups: [apps]
    resources: [statefulsets]
    resourceNames: [{{ include "milena.name" . }}, {{ include "milena.dedicated" . }}]
    verbs: [get]
  - apiGroups: [""]
    resources: [namespaces, services]
    resourceNames: [{{ quote .Release.Namespace }}, {{ $name }}]
    verbs: [get]
  - apiGroups: [""]
    resources: [pods]
    verbs: [list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels:
    {{- include "milena.labels" . | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ quote .Release.Namespace }}
{{- end }}
