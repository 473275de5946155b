{{- $running := lookup "apps/v1" "StatefulSet" .Release.Namespace (include "assay.name" .) }}
{{- $size := .Values.storage.size }}
{{- if ne $size (dig "metadata" "annotations" "assay/storage-size" $size $running) }}
{{- $steps := "" }}
{{- range until (int $running.spec.replicas) }}
{{- $steps = printf `%s%s  kubectl -n %s patch pvc data-%s-%d -p '{"spec":{"resources":{"requests":{"storage":"%s"}}}}'` $steps "\n" $.Release.Namespace $running.metadata.name . $size }}
{{- end }}
{{- fail (printf "Kubernetes cannot change storage.size in a StatefulSet. Run these commands, which stop no pod, and upgrade again:%s\n  kubectl -n %s delete statefulset %s --cascade=orphan" $steps .Release.Namespace $running.metadata.name) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "assay.name" . }}
  labels: {{- include "assay.labels" . | nindent 4 }}
  annotations: {assay/storage-size: {{ quote $size }}}
spec:
  serviceName: {{ include "assay.name" . }}-peers
  replicas: {{ if include "assay.restoring" . }}0{{ else }}{{ int .Values.replicas }}{{ end }}
  podManagementPolicy: Parallel # no node is ready until a quorum runs
  minReadySeconds: 30 # lets a restarted node fetch what it missed before the next one stops
  selector:
    matchLabels:
      {{- include "assay.selector" . | nindent 6 }}
      app.kubernetes.io/component: storage
  template:
    {{- include "assay.pod" (dict "root" . "role" "storage" "pods" (include "assay.storagePods" .) "values" .Values) | nindent 4 }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata: {name: data}
      spec: {{- include "assay.claim" . | nindent 8 }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ include "assay.name" . }}
  labels: {{- include "assay.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1 # a segment has two replicas by default
  selector:
    matchLabels:
      {{- include "assay.selector" . | nindent 6 }}
      app.kubernetes.io/component: storage
