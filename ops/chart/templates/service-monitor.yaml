{{- if .Values.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ include "quorate.name" . }}
  labels: {{ merge (include "quorate.labels" . | fromYaml) .Values.serviceMonitor.labels | toJson }}
spec:
  selector:
    matchLabels: {{- include "quorate.selector" . | nindent 6 }}
  endpoints:
    - port: http
      scheme: {{ include "quorate.scheme" . }}
      interval: {{ .Values.serviceMonitor.interval }}
      # The alert rules expect one job for each quorum, whose name begins with quorate.
      relabelings:
        - { action: replace, targetLabel: job, replacement: quorate/{{ .Release.Namespace }}/{{ include "quorate.name" . }} }
      authorization:
        credentials: { name: {{ quote .Values.serviceMonitor.tokenSecret }}, key: token }
      {{- if .Values.tls.secret }}
      tlsConfig:
        serverName: {{ include "quorate.host" . }}
        ca:
          secret: { name: {{ quote .Values.tls.secret }}, key: {{ quote .Values.tls.truststore }} }
      {{- end }}
{{- end }}
