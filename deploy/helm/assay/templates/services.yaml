# Clients reach the storage nodes, which hand work to the query nodes.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "assay.name" . }}
  labels: {{- include "assay.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  {{- with .Values.service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges: {{ toJson . }}
  {{- end }}
  selector:
    {{- include "assay.selector" . | nindent 4 }}
    app.kubernetes.io/component: storage
  ports:
    - {name: https, port: {{ int .Values.service.port }}, targetPort: https}
    {{- if .Values.mysql.enabled }}
    - {name: mysql, port: {{ int .Values.mysql.port }}, targetPort: mysql}
    {{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "assay.name" . }}-peers
  labels: {{- include "assay.labels" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # nodes must find each other to become ready
  selector: {{- include "assay.selector" . | nindent 4 }}
  ports:
    - {name: https, port: 8080}
    - {name: peer, port: 7950}
    - {name: gossip-tcp, port: 7946}
    - {name: gossip-udp, port: 7946, protocol: UDP}
