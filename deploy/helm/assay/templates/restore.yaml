{{- if include "assay.restoring" . }}
{{- /* No node runs meanwhile, so this cannot be left switched on and go off again when a volume is lost. */}}
{{- $name := include "assay.name" . }}
{{- $v := .Values }}
{{- if eq $v.mirror "none" }}{{ fail "restore needs a mirror" }}{{ end }}
{{- range include "assay.storagePods" . | splitList " " | compact | rest }}
{{- if lookup "v1" "PersistentVolumeClaim" $.Release.Namespace (printf "data-%s" .) }}
{{- fail (printf "a restore needs empty nodes, but the volume data-%s exists; once you have rehearsed the restore, delete the StatefulSet %s and its PersistentVolumeClaims" . $name) }}
{{- end }}
{{- end }}
{{- $claim := printf "data-%s-0" $name }}
{{- if not (lookup "v1" "PersistentVolumeClaim" .Release.Namespace $claim) }}
# The first pod finds it by its name.
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ $claim }}
  labels:
    {{- include "assay.selector" . | nindent 4 }}
    app.kubernetes.io/component: storage
  annotations:
    helm.sh/resource-policy: keep
    argocd.argoproj.io/sync-options: Prune=false,Delete=false
spec: {{- include "assay.claim" . | nindent 2 }}
---
{{- end }}
{{- $args := list "restore" "--from" $v.mirror "--data" ($v.settings.data | default "/var/lib/assay/data") }}
{{- with $v.restore.backup }}{{ $args = concat $args (list "--backup" .) }}{{ end }}
{{- if dig "lazy" true $v.restore }}{{ $args = append $args "--lazy" }}{{ end }}
{{- $args = concat $args ($v.restore.extraArgs | default list) }}
{{- /* The job is a storage pod with another command, and without what a server needs. */}}
{{- $pod := include "assay.pod" (dict "root" . "role" "restore" "pods" (printf "%s-0" $name) "values" $v) | fromYaml }}
{{- $container := omit (first $pod.spec.containers) "ports" "startupProbe" "livenessProbe" "readinessProbe" }}
{{- $_ := set $pod.spec "containers" (list (set $container "args" $args)) }}
{{- $_ := set $pod.spec "volumes" (append $pod.spec.volumes (dict "name" "data" "persistentVolumeClaim" (dict "claimName" $claim))) }}
{{- $_ := set $pod.spec "restartPolicy" "Never" }}
apiVersion: batch/v1
kind: Job
metadata:
  name: {{ $name }}-restore-{{ .Release.Revision }}
  labels:
    {{- include "assay.labels" . | nindent 4 }}
    app.kubernetes.io/component: restore
spec:
  backoffLimit: 2
  template: {{- toYaml $pod | nindent 4 }}
{{- end }}
