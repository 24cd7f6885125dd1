apiVersion: v2
name: milena
description: A Milena cluster, which speaks Apache Kafka's protocol
type: application
version: 0.8.0
appVersion: "0.8.0"
kubeVersion: ">=1.25.0-0"
