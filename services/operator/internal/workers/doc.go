// Package workers has the controllers of the resources that get pods: StorageWorker and WorkerPool (ADR 0059).
//
// Invariants:
//   - No pod has an fsGroup, with which the kubelet would change the owner of every file on a disk.
//   - A storage worker has at most one pod, also while the node is unavailable. A disk that Kubernetes cannot mount is
//     left out of it.
//   - While the node's API or database is unavailable, no worker of a pool is started or stopped.
//   - Pods belong to the release's PodTemplates, so that an uninstall frees their disks and devices.
package workers
