{{- if and .Values.query.replicas (not (include "assay.restoring" .)) }}
# A StatefulSet, although the nodes keep nothing: a node's ID must match its certificate, and stays a member when it stops.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "assay.name" . }}-query
  labels: {{- include "assay.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "assay.name" . }}-peers
  replicas: {{ int .Values.query.replicas }}
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "assay.selector" . | nindent 6 }}
      app.kubernetes.io/component: query
  template:
    {{- include "assay.pod" (dict "root" . "role" "query" "pods" (include "assay.queryPods" .) "values" .Values.query) | nindent 4 }}
{{- end }}
