{{/* The name is truncated, because Kubernetes appends to it in the revision label of a pod and in job names. */}}
{{- define "quorate.name" -}}
{{- ternary .Release.Name (print .Release.Name "-quorate") (contains "quorate" .Release.Name) | trunc 44 | trimSuffix "-" -}}
{{- end }}

{{/* The DNS name of the Service with the pods that are ready. */}}
{{- define "quorate.host" -}}
{{ include "quorate.name" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{/* The DNS domain of the pods. */}}
{{- define "quorate.domain" -}}
{{ include "quorate.name" . }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "quorate.scheme" -}}
{{ if .Values.tls.secret }}https{{ else }}http{{ end }}
{{- end }}

{{- define "quorate.labels" -}}
app.kubernetes.io/name: quorate
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "quorate.selector" -}}
{{ include "quorate.labels" . }}
app.kubernetes.io/component: controller
{{- end }}

{{/* `id@host:port,…` of the first voters. */}}
{{- define "quorate.voters" -}}
{{- range $index := until (int .Values.replicas) }}
{{- $id := add $.Values.firstNodeId $index }}
{{- if $index }},{{ end }}{{ $id }}@{{ include "quorate.name" $ }}-{{ $id }}.{{ include "quorate.domain" $ }}:9093
{{- end }}
{{- end }}

{{- define "quorate.bootstrapServers" -}}
{{ regexReplaceAll "[0-9]+@" (include "quorate.voters" .) "" }}
{{- end }}
