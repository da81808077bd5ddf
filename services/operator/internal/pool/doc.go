// Package pool is the controller of WorkerPool: it probes Kubernetes nodes for OpenCL devices, and runs a
// pod for each identity that package plan selects.
//
// Pods belong to the release's PodTemplate, so that an uninstall frees their devices. While the
// node's API or database is unavailable, no worker is started or stopped.
package pool
