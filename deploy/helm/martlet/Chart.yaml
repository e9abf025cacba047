apiVersion: v2
name: martlet
description: A highly available graph database, as one server or as a cluster
type: application
version: 0.5.0
appVersion: 0.5.0
# The first with the label that holds a pod's number.
kubeVersion: ">=1.28.0-0"
