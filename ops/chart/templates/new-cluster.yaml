{{- if ne (toString .Values.newCluster) "false" }}
# Lets empty controllers start a cluster for an hour. It is a hook, so a rollback does not renew it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "quorate.name" . }}-new-cluster
  labels: {{- include "quorate.labels" . | nindent 4 }}
  annotations:
    helm.sh/hook: pre-install{{ if .Values.newCluster }},pre-upgrade{{ end }}
data:
  until: {{ now | dateModify "1h" | unixEpoch | quote }}
{{- end }}
