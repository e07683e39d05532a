apiVersion: v2
name: quorate
description: A quorum of KRaft controllers for Apache Kafka brokers
type: application
version: 1.0.0
appVersion: 1.0.0
# The node id of a controller is the label with the index of its pod.
kubeVersion: ">=1.28.0-0"
