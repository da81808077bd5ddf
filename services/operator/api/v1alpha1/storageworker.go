package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// StorageWorker is the disks of one machine, and the permanent pod NAME-storage that initializes, samples and
// proves their PoST data. Deleting it stops the pod, and leaves the claims and the data.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=smeshery
// +kubebuilder:metadata:annotations="helm.sh/resource-policy=keep"
// +kubebuilder:metadata:annotations="argocd.argoproj.io/sync-options=Prune=false,Delete=false"
// +kubebuilder:metadata:annotations="kustomize.toolkit.fluxcd.io/prune=disabled"
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 40 && !self.metadata.name.contains('.')",message="the name must have at most 40 characters, and no dot"
// +kubebuilder:printcolumn:name=Status,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name=Disks,type=string,JSONPath=.status.available
// +kubebuilder:printcolumn:name=Identities,type=integer,JSONPath=.status.identities
// +kubebuilder:printcolumn:name=Size,type=string,JSONPath=.status.size
// +kubebuilder:printcolumn:name=Free,type=string,JSONPath=.status.freeForData
// +kubebuilder:printcolumn:name=Kubernetes-Node,type=string,JSONPath=.status.kubernetesNode
type StorageWorker struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec StorageWorkerSpec `json:"spec"`
	// +optional
	Status StorageWorkerStatus `json:"status,omitzero"`
}

// StorageWorkerSpec is the disks, and who reads them. The pod runs where all claims can be mounted.
type StorageWorkerSpec struct {
	Release Release `json:"release"`
	// A change of the names, the claims or readOnly restarts the pod.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=128
	// +kubebuilder:validation:XValidation:rule="self.all(a, self.exists_one(b, a.claim == b.claim))",message="each disk needs a claim of its own"
	Disks []Disk `json:"disks"`
	// Move the identities of all disks to other storage workers. It goes before the drains of single disks.
	Drain        bool         `json:"drain,omitempty"`
	DrainOptions DrainOptions `json:"drainOptions,omitempty,omitzero"`
	// The user of the pod, who must be able to read existing data, and to write disks for new data. Owners and
	// modes of files are never changed. User 0 reads the files of all owners, and requires the Pod Security
	// level "baseline".
	// +kubebuilder:default=65532
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=2147483647
	User *int64 `json:"user,omitempty"`
	// The group of the pod.
	// +kubebuilder:default=65532
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=2147483647
	Group      *int64 `json:"group,omitempty"`
	Scheduling `json:",inline"`
}

// Disk is a file system with PoST data in any layout, or with free space for it.
type Disk struct {
	// For people, and for the placement of identities. The pod has the disk at /disks/NAME.
	// +kubebuilder:validation:MaxLength=20
	// +kubebuilder:validation:Pattern=`^[a-z0-9]([a-z0-9-]*[a-z0-9])?$`
	Name string `json:"name"`
	// An existing PersistentVolumeClaim. Its name must end with -data: the operator may mount no others.
	// +kubebuilder:validation:MaxLength=100
	// +kubebuilder:validation:Pattern=`^[a-z0-9][a-z0-9.-]*-data$`
	Claim string `json:"claim"`
	// Mount it read-only. Its data is proved, but not repaired, and no new data is placed on it.
	ReadOnly bool `json:"readOnly,omitempty"`
	// Move its identities to other disks, and place no new ones on it.
	Drain        bool         `json:"drain,omitempty"`
	DrainOptions DrainOptions `json:"drainOptions,omitempty,omitzero"`
	// Delete its unused copies if they have at most this many bytes; the status has their size as unusedBytes. The
	// node first verifies the copies in use without them. Each value is requested once.
	// +kubebuilder:validation:Minimum=0
	Prune int64 `json:"prune,omitempty"`
}

// DrainOptions say where a drain moves identities, and how fast. A change applies to a running drain.
type DrainOptions struct {
	// The name of a StorageWorker or of a disk, or WORKER:DISK. The default is any disk with free space.
	// +kubebuilder:validation:MaxLength=512
	Destination string `json:"destination,omitempty"`
	Rate        Rate   `json:"rate,omitempty"`
	// The physical device stays, so the data may move to other disks on it.
	KeepDevice bool `json:"keepDevice,omitempty"`
}

// Rate is the most bytes that copies read from each disk in a second, such as 100Mi. The default is no limit.
//
// +kubebuilder:validation:Pattern=`^[1-9][0-9]{0,5}(k|Ki|M|Mi|G|Gi)$`
type Rate string

// BytesPerSecond returns 0 for no limit.
func (r Rate) BytesPerSecond() uint64 {
	quantity, _ := resource.ParseQuantity(string(r)) // the pattern leaves only the empty text to fail
	return uint64(quantity.Value())
}

// StorageWorkerStatus is what the cluster and the node report of the disks.
type StorageWorkerStatus struct {
	// Where the pod runs.
	KubernetesNode string `json:"kubernetesNode,omitempty"`
	// How many of the disks can be used, such as 11/12.
	Available string `json:"available,omitempty"`
	// The sums over the disks.
	Space `json:",inline"`
	// +listType=map
	// +listMapKey=name
	Disks []DiskStatus `json:"disks,omitempty"`
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// Space is how a disk is used. Sizes are rounded down.
type Space struct {
	// The identities whose data is there.
	Identities int32 `json:"identities"`
	// The size of the file system.
	Size resource.Quantity `json:"size"`
	// What is left for new identities when the data of these is complete.
	FreeForData resource.Quantity `json:"freeForData"`
}

// DiskStatus is the state of a disk.
type DiskStatus struct {
	Name  string `json:"name"`
	Space `json:",inline"`
	// The physical device. Disks on the same device share its speed.
	Device string `json:"device,omitempty"`
	// No new data is placed on it: it is mounted read-only, or belongs to another user.
	ReadOnly bool `json:"readOnly,omitempty"`
	// How much of a drain is done. At 100% the disk can be removed.
	Drained string `json:"drained,omitempty"`
	// The size of the copies on it that no identity uses.
	UnusedBytes int64 `json:"unusedBytes,omitempty"`
	// What the node has accepted of the spec.
	Accepted Accepted `json:"accepted,omitempty,omitzero"`
	// Why it cannot be used.
	Problem string `json:"problem,omitempty"`
	// What a drain does not move, or why the search for PoST data may have missed some.
	Warning string `json:"warning,omitempty"`
}

// Accepted has the requests for a disk that the node does not report, so that the operator sends each of them once.
type Accepted struct {
	DrainOptions DrainOptions `json:"drainOptions,omitempty,omitzero"`
	Prune        int64        `json:"prune,omitempty"`
}

// StorageWorkerList is a list of storage workers.
//
// +kubebuilder:object:root=true
type StorageWorkerList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []StorageWorker `json:"items"`
}
