package keyfile

// ResourceSuffix follows the name of a Kubernetes resource Identity in the name of its key file.
const ResourceSuffix = ".k8s.key"
