{{- if .Values.networkPolicy.enabled }}
# A client needs no credentials to slow down a controller listener, so only controllers and the listed peers may reach it.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "quorate.name" . }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "quorate.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{ port: 9093 }]
      from:
        - podSelector:
            matchLabels: {{- include "quorate.selector" . | nindent 14 }}
        {{- range .Values.networkPolicy.brokers }}
        - {{ toJson . }}
        {{- end }}
    - ports: [{ port: 8080 }]
      from:
        # The controllers and the backup job.
        - podSelector:
            matchLabels: {{- include "quorate.labels" . | nindent 14 }}
        {{- range .Values.networkPolicy.httpClients }}
        - {{ toJson . }}
        {{- end }}
{{- end }}
