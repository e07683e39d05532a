{{- if .Values.backup.enabled }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "quorate.name" . }}-backup
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  schedule: {{ quote .Values.backup.schedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      # Jobs do not overlap, so without a deadline a job that cannot start would block all later ones.
      activeDeadlineSeconds: 1800
      template:
        metadata:
          labels:
            {{- include "quorate.labels" . | nindent 12 }}
            app.kubernetes.io/component: backup
        spec:
          {{- include "quorate.pod" . | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "quorate.container" . | nindent 14 }}
              workingDir: /backups
              command:
                - sh
                - -ec
                - |
                  # This fails if the cluster has lost what the file has, so that no good backup is deleted below.
                  quorate backup {{ include "quorate.name" . }}-newest.backup
                  cp {{ include "quorate.name" . }}-newest.backup "{{ include "quorate.name" . }}-$(date -u +%Y%m%dT%H%M%SZ).backup"
                  ls {{ include "quorate.name" . }}-????????T??????Z.backup | head -n -{{ int .Values.backup.count }} | xargs -r rm -v
              env:
                {{- include "quorate.clientVariables" . | nindent 16 }}
                - name: QUORATE_TOKEN
                  valueFrom:
                    secretKeyRef: { name: {{ quote .Values.backup.tokenSecret }}, key: token }
              volumeMounts:
                - { name: backups, mountPath: /backups }
                {{- if .Values.tls.secret }}
                - { name: tls, mountPath: /etc/quorate, readOnly: true }
                {{- end }}
          volumes:
            - { name: backups, persistentVolumeClaim: { claimName: {{ quote .Values.backup.claim }} } }
            {{- with .Values.tls }}
            {{- if .secret }}
            # The job mounts only the trusted authorities, not the private key.
            - name: tls
              secret:
                secretName: {{ quote .secret }}
                items: [{ key: {{ quote .truststore }}, path: {{ quote .truststore }} }]
            {{- end }}
            {{- end }}
{{- end }}
