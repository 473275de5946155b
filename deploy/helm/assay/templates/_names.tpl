{{/* Short enough for the suffixes of query pods and of a StatefulSet's revision label. */}}
{{- define "assay.name" -}}
{{- ternary .Release.Name (printf "%s-assay" .Release.Name) (contains "assay" .Release.Name) | trunc 45 | trimSuffix "-" -}}
{{- end }}

{{- define "assay.selector" -}}
app.kubernetes.io/name: assay
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "assay.labels" -}}
{{ include "assay.selector" . }}
app.kubernetes.io/version: {{ include "assay.tag" . | trunc 63 | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "assay.tag" -}}
{{- .Values.image.tag | default .Chart.AppVersion | toString | replace "+" "_" -}}
{{- end }}

{{- define "assay.serviceAccount" -}}
{{- .Values.serviceAccount.name | default (ternary (include "assay.name" .) "default" .Values.serviceAccount.create) -}}
{{- end }}

{{- define "assay.certificateSecret" -}}
{{- .Values.certificates.existingSecret | default (printf "%s-certificates" (include "assay.name" .)) -}}
{{- end }}

{{- define "assay.tokenSecret" -}}
{{- .Values.token.existingSecret | default (printf "%s-token" (include "assay.name" .)) -}}
{{- end }}

{{/* The domain in which each pod has a name that follows its address. */}}
{{- define "assay.peerDomain" -}}
{{ include "assay.name" . }}-peers.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The names of pods, which are also the IDs of their nodes, separated by spaces. */}}
{{- define "assay.storagePods" -}}
{{- range until (int .Values.replicas) }} {{ include "assay.name" $ }}-{{ . }}{{ end -}}
{{- end }}

{{- define "assay.queryPods" -}}
{{- range until (int (max .Values.query.replicas .Values.query.maxReplicas)) }} {{ include "assay.name" $ }}-query-{{ . }}{{ end -}}
{{- end }}

{{/* With --reuse-values, the values of an earlier chart lack whole groups. */}}
{{- define "assay.restoring" -}}
{{- if (.Values.restore).enabled }}true{{ end -}}
{{- end }}

{{- define "assay.claim" -}}
accessModes: [ReadWriteOnce]
resources: {requests: {storage: {{ .Values.storage.size | quote }}}}
{{- with .Values.storage.className }}
storageClassName: {{ . | quote }}
{{- end }}
{{- end }}

{{- define "assay.settings" -}}
{{- $tls := dict -}}
{{- if .Values.certificates.httpsSecret -}}
{{- $tls = dict "tls_cert" "/etc/assay/https/tls.crt" "tls_key" "/etc/assay/https/tls.key" -}}
{{- end -}}
{{- $join := list -}}
{{- range include "assay.storagePods" . | splitList " " | compact -}}
{{- $join = append $join (printf "%s.%s:7946" . (include "assay.peerDomain" $)) -}}
{{- end -}}
{{- $settings := dict
  "data" "/var/lib/assay/data" "http" ":8080" "peer" "0.0.0.0:7950" "gossip" "0.0.0.0:7946"
  "join" $join "expect" (int .Values.replicas) "token_file" "/etc/assay/token/token" "log_format" "json"
  "mirror" (required "set mirror to s3://BUCKET/PREFIX?region=REGION, or to none" .Values.mirror) -}}
{{- if .Values.mysql.enabled }}{{ $_ := set $settings "mysql" ":3306" }}{{ end -}}
{{- if eq (int .Values.replicas) 1 }}{{ $_ := set $settings "replicas" 1 }}
{{- else if eq (lookup "apps/v1" "StatefulSet" .Release.Namespace (include "assay.name" .) | dig "spec" "replicas" 0 | int) 1 }}
{{- /* Only while it grows from one node. Later, the setting would undo `assay cluster set replicas=3`. */}}
{{- $_ := set $settings "replicas" 2 }}
{{- end -}}
{{- /* JSON's strings, whole numbers and lists are valid TOML. toToml would write 32 as 32.0. */ -}}
{{- range $key, $value := mergeOverwrite $settings $tls .Values.settings }}
{{ $key | replace "-" "_" }} = {{ kindIs "bool" $value | ternary (eq (toString $value) "true" | ternary "on" "off") $value | toRawJson }}
{{- end }}
{{- end }}
