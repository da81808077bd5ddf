// Command kubectl-smeshery is the plugin behind "kubectl smeshery". It runs a command of smeshery in a pod of a node's
// API gateway, so the command always has the version of the node (docs/design/kubernetes.md).
//
// It reaches the cluster only through kubectl, and so has none of Kubernetes' libraries. It understands one command
// itself: for "node support-bundle" it writes the file on this machine, and adds what only Kubernetes knows.
package main
