{{- if not .Values.certificates.existingSecret }}
{{- /* An upgrade keeps what the cluster's secrets hold, so that restarted nodes and running ones trust each other. */}}
{{- $name := include "assay.name" . }}
{{- $authority := lookup "v1" "Secret" .Release.Namespace (printf "%s-authority" $name) | dig "data" dict }}
{{- $secret := lookup "v1" "Secret" .Release.Namespace (include "assay.certificateSecret" .) }}
{{- $old := dig "data" dict $secret }}

{{- $ca := dict }}
{{- if $authority }}
{{- $ca = buildCustomCert (get $authority "ca.crt") (get $authority "ca.key") }}
{{- else }}
{{- $ca = genCAWithKey (printf "Assay cluster authority %s" $name) 3650 (genPrivateKey "ecdsa") }}
{{- end }}

{{- $service := printf "%s.%s.svc" $name .Release.Namespace }}
{{- $hosts := list $name (printf "%s.%s" $name .Release.Namespace) $service (printf "%s.%s" $service .Values.clusterDomain) "localhost" }}
{{- $ips := list "127.0.0.1" }}
{{- range .Values.certificates.hosts }}
{{- if regexMatch "^[0-9.]+$|:" . }}{{ $ips = append $ips . }}{{ else }}{{ $hosts = append $hosts . }}{{ end }}
{{- end }}
{{- $issuedFor := list $ca.Cert $hosts $ips (int .Values.certificates.days) (int .Values.certificates.generation) | toJson | sha256sum }}
{{- $current := eq $issuedFor (dig "metadata" "annotations" "checksum/issued-for" "" $secret) }}
# No pod mounts this secret. Its key can create nodes.
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}-authority
  labels: {{- include "assay.labels" . | nindent 4 }}
data:
  ca.crt: {{ b64enc $ca.Cert }}
  ca.key: {{ b64enc $ca.Key }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "assay.certificateSecret" . }}
  labels: {{- include "assay.labels" . | nindent 4 }}
  annotations:
    checksum/issued-for: {{ $issuedFor }}
data:
  ca.crt: {{ b64enc $ca.Cert }}
  gossip.key: {{ get $old "gossip.key" | default (randBytes 32 | b64enc) }}
  {{- range $pod := cat (include "assay.storagePods" .) (include "assay.queryPods" .) | splitList " " | compact }}
  {{- if and $current (hasKey $old (printf "%s.crt" $pod)) }}
  {{ $pod }}.crt: {{ get $old (printf "%s.crt" $pod) }}
  {{ $pod }}.key: {{ get $old (printf "%s.key" $pod) }}
  {{- else }}
  {{- $names := append $hosts (printf "%s.%s" $pod (include "assay.peerDomain" $)) }}
  {{- $cert := genSignedCertWithKey $pod $ips $names (int $.Values.certificates.days) $ca (genPrivateKey "ecdsa") }}
  {{ $pod }}.crt: {{ b64enc $cert.Cert }}
  {{ $pod }}.key: {{ b64enc $cert.Key }}
  {{- end }}
  {{- end }}
{{- end }}
