{{- $name := include "quorate.name" . }}
{{- $voters := print (int .Values.replicas) "-from-" (int .Values.firstNodeId) }}
{{- $installed := dig "spec" "selector" "matchLabels" "quorate/first-voters" $voters (lookup "apps/v1" "StatefulSet" .Release.Namespace $name) }}
{{- if ne $installed $voters }}
{{- fail (printf "replicas and firstNodeId describe the first voters, and cannot change: keep %s. To add a voter, raise additionalReplicas and run `quorate voter add <id>`. See \"Change the number of voters\" in docs/operating/containers.md." (replace "-from-" " and " $installed)) }}
{{- end }}
{{- $isPlaintext := eq (toString .Values.tls.enabled) "false" }}
{{- if not (or .Values.tls.secret $isPlaintext) }}
{{- fail "Set tls.secret to a Secret with the controllers' certificate. See \"Install the chart\" in docs/operating/containers.md. To run without TLS, set tls.enabled=false, but then every pod that reaches port 9093 can vote and change the metadata." }}
{{- end }}
{{- if and .Values.tls.secret $isPlaintext }}
{{- fail "tls.secret is set, but tls.enabled is false. Remove one of them." }}
{{- end }}
{{- $mayBeNew := ne (toString .Values.newCluster) "false" }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "quorate.selector" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ add .Values.replicas .Values.additionalReplicas }}
  ordinals:
    start: {{ int .Values.firstNodeId }}
  # The pods start in parallel, because none becomes ready without a majority. A rolling update still replaces one at a time.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      {{- include "quorate.selector" . | nindent 6 }}
      # A selector is immutable, so this label blocks a change of the first voters even if Helm cannot look up the StatefulSet.
      quorate/first-voters: {{ $voters }}
  template:
    metadata:
      labels:
        {{- include "quorate.selector" . | nindent 8 }}
        quorate/first-voters: {{ $voters }}
      annotations: {{ toJson .Values.podAnnotations }}
    spec:
      {{- include "quorate.pod" . | nindent 6 }}
      priorityClassName: {{ .Values.priorityClassName | quote }}
      topologySpreadConstraints: {{ toJson .Values.topologySpreadConstraints }}
      {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" (dict "matchLabels" (include "quorate.selector" . | fromYaml)) }}
      affinity:
        podAntiAffinity:
          {{- if eq .Values.antiAffinity "required" }}
          requiredDuringSchedulingIgnoredDuringExecution: [{{ toJson $term }}]
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm: {{ toJson $term }} }]
          {{- end }}
      containers:
        - name: controller
          {{- include "quorate.container" . | nindent 10 }}
          resources: {{ toJson .Values.resources }}
          ports:
            - { name: controller, containerPort: 9093 }
            - { name: http, containerPort: 8080 }
          env:
            - name: KAFKA_NODE_ID
              valueFrom:
                fieldRef: { fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']" }
            - name: KAFKA_ADVERTISED_LISTENERS
              value: CONTROLLER://{{ $name }}-$(KAFKA_NODE_ID).{{ include "quorate.domain" . }}:9093
            {{- include "quorate.properties" . | trim | nindent 12 }}
            - name: CLUSTER_ID
              value: {{ .Values.clusterId | replace "$" "$$" | quote }}
            - name: QUORATE_INITIAL_CONTROLLERS
              value: {{ include "quorate.voters" . }}
            - name: QUORATE_NEW_CLUSTER
              value: "false"
            {{- if $mayBeNew }}
            - name: QUORATE_NEW_CLUSTER_UNTIL
              valueFrom:
                configMapKeyRef: { name: {{ $name }}-new-cluster, key: until, optional: true }
            {{- end }}
            - name: QUORATE_RELEASE_VERSION
              value: {{ .Values.releaseVersion | quote }}
            - name: BOOTSTRAP_TOKEN
              valueFrom:
                secretKeyRef: { name: {{ quote .Values.bootstrapTokenSecret }}, key: token, optional: {{ not (and $mayBeNew .Release.IsInstall) }} }
            {{- include "quorate.clientVariables" . | nindent 12 }}
            {{- range .Values.env }}
            - {{ toJson . }}
            {{- end }}
          # Passes while this pod is a voter and has the committed log of a leader.
          readinessProbe:
            exec: { command: [quorate-health] }
            initialDelaySeconds: {{ int .Values.dnsCacheSeconds }}
            periodSeconds: 10
            failureThreshold: 2
            timeoutSeconds: 10
          # Passes even without a majority, because a restart would not restore it. Three minutes allow for an overloaded node.
          livenessProbe:
            exec: { command: [quorate-health, alive] }
            initialDelaySeconds: 60
            periodSeconds: 30
            timeoutSeconds: 30
            failureThreshold: 6
          volumeMounts:
            - { name: data, mountPath: /var/lib/kafka/data }
            - { name: tmp, mountPath: /tmp }
            {{- if .Values.tls.secret }}
            - { name: tls, mountPath: /etc/quorate, readOnly: true }
            {{- end }}
      volumes:
        # For commands such as `quorate recover`. The controller does not use it.
        - { name: tmp, emptyDir: {} }
        {{- with .Values.tls.secret }}
        - { name: tls, secret: { secretName: {{ quote . }} } }
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ quote .Values.storage.size }} }
