{{/* What the pods of the controllers and of the backups have in common. */}}
{{- define "quorate.pod" -}}
automountServiceAccountToken: false
# Service links are off, because a Service named kafka would add KAFKA_* variables, which a controller reads as properties.
enableServiceLinks: false
securityContext: {{ toJson .Values.podSecurityContext }}
imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
nodeSelector: {{ toJson .Values.nodeSelector }}
tolerations: {{ toJson .Values.tolerations }}
{{- end }}

{{- define "quorate.container" -}}
image: {{ print .Values.image.repository ":" (.Values.image.tag | default .Chart.AppVersion) | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
terminationMessagePolicy: FallbackToLogsOnError
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: { drop: [ALL] }
{{- end }}

{{/* The variables with which commands reach the HTTP API. */}}
{{- define "quorate.clientVariables" -}}
- name: QUORATE_URL
  value: {{ include "quorate.scheme" . }}://{{ include "quorate.host" . }}:8080
{{- if .Values.tls.secret }}
- name: NODE_EXTRA_CA_CERTS
  value: /etc/quorate/{{ .Values.tls.truststore }}
{{- end }}
{{- end }}

{{/* The properties as variables. They do not depend on additionalReplicas, so adding a controller restarts no voter. */}}
{{- define "quorate.properties" -}}
{{- $properties := dict
  "process.roles" "controller"
  "log.dirs" "/var/lib/kafka/data"
  "controller.listener.names" "CONTROLLER"
  "listeners" "CONTROLLER://:9093"
  "controller.quorum.bootstrap.servers" (include "quorate.bootstrapServers" .)
  "quorate.http.listener" (print (include "quorate.scheme" .) "://:8080") }}
{{- with .Values.tls }}
{{- if .secret }}
{{- $principals := list }}
{{- range $index := until 9 }}
{{- $principals = append $principals (print (add $.Values.firstNodeId $index) "=" $.Values.tls.principal) }}
{{- end }}
{{- $properties = merge $properties (dict
  "listener.security.protocol.map" "CONTROLLER:SSL"
  "listener.name.controller.ssl.client.auth" "required"
  "ssl.keystore.type" "PEM"
  "ssl.keystore.location" (print "/etc/quorate/" .keystore)
  "ssl.truststore.type" "PEM"
  "ssl.truststore.location" (print "/etc/quorate/" .truststore)
  "quorate.voter.principals" (join ";" $principals)) }}
{{- end }}
{{- end }}
{{- range $name, $value := mergeOverwrite $properties .Values.properties }}
- name: KAFKA_{{ $name | replace "_" "__" | replace "-" "___" | replace "." "_" | upper }}
  value: {{ $value | replace "\\" "\\\\" | replace "$" "$$" | quote }}
{{- end }}
{{- end }}
