apiVersion: v2
name: smeshery
description: A Spacemesh full node for thousands of identities, in one pod or as a cluster of services
type: application
version: 0.1.0
appVersion: dev
kubeVersion: ">=1.30.0-0"
