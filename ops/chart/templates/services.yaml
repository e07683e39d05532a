# Gives each pod a DNS name. It includes unready pods, because voters must reach each other to become ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "quorate.name" . }}-nodes
  labels: {{- include "quorate.selector" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "quorate.selector" . | nindent 4 }}
  ports:
    - { name: controller, port: 9093 }
    - { name: http, port: 8080 }
---
# Routes HTTP clients to the pods that are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ include "quorate.name" . }}
  labels: {{- include "quorate.labels" . | nindent 4 }}
spec:
  clusterIP: None
  selector: {{- include "quorate.selector" . | nindent 4 }}
  ports:
    - { name: http, port: 8080 }
