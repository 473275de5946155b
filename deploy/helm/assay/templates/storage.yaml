apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ include "assay.name" . }}
  labels: {{- include "assay.labels" . | nindent 4 }}
spec:
  serviceName: {{ include "assay.name" . }}-peers
  replicas: {{ int .Values.replicas }}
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
      spec:
        accessModes: [ReadWriteOnce]
        resources: {requests: {storage: {{ .Values.storage.size | quote }}}}
        {{- with .Values.storage.className }}
        storageClassName: {{ . | quote }}
        {{- end }}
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
