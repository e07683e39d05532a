apiVersion: v2
name: quorate
description: A quorum of KRaft controllers for Apache Kafka brokers
type: application
version: 0.1.0
appVersion: 0.1.0
# A controller reads its node id from the pod index label, which Kubernetes sets from 1.28 on.
kubeVersion: ">=1.28.0-0"
