apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "assay.name" . }}
  labels: {{- include "assay.labels" . | nindent 4 }}
data:
  assay.toml: |
    {{- include "assay.settings" . | trim | nindent 4 }}
