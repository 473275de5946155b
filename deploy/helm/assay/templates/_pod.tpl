{{/* The pod template of all nodes. It takes root, role (storage, query or restore), pods, and that role's values. */}}
{{- define "assay.pod" -}}
{{- $root := .root -}}
{{- $v := $root.Values -}}
metadata:
  labels:
    {{- include "assay.labels" $root | nindent 4 }}
    app.kubernetes.io/component: {{ .role }}
    {{- with $v.podLabels }}{{ toYaml . | nindent 4 }}{{ end }}
  annotations:
    checksum/settings: {{ include "assay.settings" $root | sha256sum }}
    {{- with $v.podAnnotations }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  serviceAccountName: {{ include "assay.serviceAccount" $root }}
  automountServiceAccountToken: false # Assay never calls Kubernetes; a cloud's webhook mounts a token of its own
  enableServiceLinks: false # they would be ASSAY_ variables, like the settings
  terminationGracePeriodSeconds: 90
  securityContext: {{ toJson $v.podSecurityContext }}
  imagePullSecrets: {{ toJson $v.image.pullSecrets }}
  nodeSelector: {{ toJson .values.nodeSelector }}
  tolerations: {{ toJson .values.tolerations }}
  {{- $peers := include "assay.selector" $root | fromYaml | merge (dict "app.kubernetes.io/component" .role) }}
  {{- if .values.affinity }}
  affinity: {{ toJson .values.affinity }}
  {{- else }}
  affinity:
    podAntiAffinity:
      preferredDuringSchedulingIgnoredDuringExecution:
        - weight: 100
          podAffinityTerm:
            topologyKey: kubernetes.io/hostname
            labelSelector: {matchLabels: {{ toJson $peers }}}
  {{- end }}
  topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: topology.kubernetes.io/zone
      whenUnsatisfiable: ScheduleAnyway
      labelSelector: {matchLabels: {{ toJson $peers }}}
  containers:
    - name: assay
      image: {{ required "set image.repository to where you pushed the image" $v.image.repository }}:{{ include "assay.tag" $root }}
      imagePullPolicy: {{ $v.image.pullPolicy }}
      args: [serve, --config, /etc/assay/settings/assay.toml]
      envFrom: {{ toJson $v.envFrom }}
      env:
        - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
        - {name: ASSAY_ADVERTISE, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
        - {name: ASSAY_CERTS, value: "/etc/assay/certs/$(POD_NAME)"}
        {{- if not $v.certificates.httpsSecret }}
        - {name: ASSAY_TLS_CERT, value: "/etc/assay/certs/$(POD_NAME)/node.crt"}
        - {name: ASSAY_TLS_KEY, value: "/etc/assay/certs/$(POD_NAME)/node.key"}
        {{- end }}
        # It is empty unless Kubernetes copies this label from the machine to the pod.
        - {name: ASSAY_ZONE, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
        {{- if eq .role "query" }}
        - {name: ASSAY_ROLE, value: query}
        - {name: ASSAY_CACHE_SIZE, value: "{{ int .values.cacheSizeGi }}GiB"}
        {{- else if not (or (hasKey $v.settings "drain_delay") (hasKey $v.settings "drain-delay")) }}
        # An image of an earlier release ignores the variable, but would refuse the setting in its file.
        - {name: ASSAY_DRAIN_DELAY, value: 25s}
        {{- end }}
        {{- with $v.env }}{{ toYaml . | nindent 8 }}{{ end }}
      ports:
        - {name: https, containerPort: 8080}
        - {name: peer, containerPort: 7950}
        - {name: gossip-tcp, containerPort: 7946}
        - {name: gossip-udp, containerPort: 7946, protocol: UDP}
        {{- if $v.mysql.enabled }}
        - {name: mysql, containerPort: 3306}
        {{- end }}
      # A node answers 503 while it replays its log or waits for the others. Restarting it would not help.
      startupProbe:
        httpGet: {path: /healthz, port: https, scheme: HTTPS}
        periodSeconds: 5
        timeoutSeconds: 5
        failureThreshold: 720
      livenessProbe:
        httpGet: {path: /healthz, port: https, scheme: HTTPS}
        timeoutSeconds: 10
        failureThreshold: 6
      readinessProbe:
        httpGet: {path: /readyz, port: https, scheme: HTTPS}
        periodSeconds: 5
        timeoutSeconds: 5
      resources: {{ toJson .values.resources }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: data, mountPath: /var/lib/assay}
        - {name: tmp, mountPath: /tmp}
        - {name: settings, mountPath: /etc/assay/settings, readOnly: true}
        - {name: certs, mountPath: /etc/assay/certs, readOnly: true}
        - {name: token, mountPath: /etc/assay/token, readOnly: true}
        {{- if $v.certificates.httpsSecret }}
        - {name: https, mountPath: /etc/assay/https, readOnly: true}
        {{- end }}
        {{- if ($v.secrets).existingSecret }}
        - {name: own-secrets, mountPath: /etc/assay/secrets, readOnly: true}
        {{- end }}
        {{- with $v.extraVolumeMounts }}{{ toYaml . | nindent 8 }}{{ end }}
  volumes:
    {{- if eq .role "query" }}
    - {name: data, emptyDir: {}}
    {{- end }}
    - {name: tmp, emptyDir: {}}
    - {name: settings, configMap: {name: {{ include "assay.name" $root }}}}
    - {name: token, secret: {secretName: {{ include "assay.tokenSecret" $root }}, defaultMode: 288}} # 0440
    {{- with $v.certificates.httpsSecret }}
    - {name: https, secret: {secretName: {{ . }}, defaultMode: 288}}
    {{- end }}
    {{- with ($v.secrets).existingSecret }}
    - {name: own-secrets, secret: {secretName: {{ . }}, defaultMode: 288}}
    {{- end }}
    # Pods share a template, so each mounts the keys of its whole set. A subPath would miss renewed certificates.
    - name: certs
      secret:
        secretName: {{ include "assay.certificateSecret" $root }}
        defaultMode: 288
        items:
          {{- range .pods | splitList " " | compact }}
          - {key: ca.crt, path: {{ . }}/ca.crt}
          - {key: gossip.key, path: {{ . }}/gossip.key}
          - {key: {{ . }}.crt, path: {{ . }}/node.crt}
          - {key: {{ . }}.key, path: {{ . }}/node.key}
          {{- end }}
    {{- with $v.extraVolumes }}{{ toYaml . | nindent 4 }}{{ end }}
{{- end }}
