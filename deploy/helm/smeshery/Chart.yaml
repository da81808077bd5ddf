apiVersion: v2
name: smeshery
description: A Spacemesh full node for thousands of identities, in one pod or as a cluster of services
type: application
# Both are the version of the release that this tree becomes; see docs/development/releasing.md.
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.30.0-0"
home: https://github.com/smeshery/smeshery
sources: [https://github.com/smeshery/smeshery]
keywords: [spacemesh, blockchain, node, operator]
annotations:
  artifacthub.io/license: MIT
