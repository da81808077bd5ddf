// Package workers has the controllers of the resources that get pods: StoragePool and WorkerPool
// (docs/design/kubernetes.md).
//
// A StoragePool has a pod for each server with disks. A WorkerPool has GPU workers while there are labels to compute,
// and k2pow workers around the cycle gaps in which identities prove. A trial is a pod that runs once, to test whether
// one claim can be mounted. "The node" is Smeshery's node.
//
// The scheduler alone decides where a GPU worker fits, so an autoscaler sees its pending pod. The worker then tests its
// devices, and exits if it has none or one fails. The pool labels such a Kubernetes node, and its workers avoid it.
//
// A pass is one reconciliation of a resource. It works by mark and sweep: all pods begin as unneeded, the pass keeps or
// creates the pods that it needs, and apply deletes the rest. As in a StatefulSet, a pod's revision is a hash of what
// it was made from. A problem is an error that becomes the reason of the condition Ready.
//
// Invariants:
//   - No pod has an fsGroup, with which the kubelet would change the owner of every file on a disk.
//   - A server has at most one worker of each role, and none while it is revoked. Only that pod gets its token.
//   - A storage worker that works is not upgraded while its proofs are due, or while that is unknown.
//     One that the node refuses for its release does not work, and is replaced at once.
//   - A disruption budget begins even if the node is unavailable, because the pool's status has the next period.
//   - A disruption budget ends with its cycle gap, even if neither the node nor the operator runs.
//   - While the node's API or database is unavailable, no worker of a WorkerPool is started or stopped.
//   - Pods belong to the release's PodTemplates, so that an uninstall frees their disks and devices.
package workers
