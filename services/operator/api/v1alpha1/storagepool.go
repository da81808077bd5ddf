package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// StoragePool runs a storage worker on each selected Kubernetes node. The worker is named after its Kubernetes node,
// and initializes and proves the PoST data on its disks. Deleting the pool stops the workers and keeps the data.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=smeshery
// +kubebuilder:metadata:annotations="helm.sh/resource-policy=keep"
// +kubebuilder:metadata:annotations="argocd.argoproj.io/sync-options=Prune=false,Delete=false"
// +kubebuilder:metadata:annotations="kustomize.toolkit.fluxcd.io/prune=disabled"
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 40",message="the name must have at most 40 characters"
// +kubebuilder:printcolumn:name=Status,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name=Workers,type=string,JSONPath=.status.workers
// +kubebuilder:printcolumn:name=Disks,type=string,JSONPath=.status.disks
// +kubebuilder:printcolumn:name=Identities,type=integer,JSONPath=.status.identities
// +kubebuilder:printcolumn:name=Size,type=string,JSONPath=.status.size
// +kubebuilder:printcolumn:name=Free,type=string,JSONPath=.status.freeForData
// +kubebuilder:printcolumn:name=Proving,type=integer,JSONPath=.status.proving
type StoragePool struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec StoragePoolSpec `json:"spec"`
	// +optional
	Status StoragePoolStatus `json:"status,omitzero"`
}

// StoragePoolSpec says where the disks are, and who reads them.
//
// +kubebuilder:validation:XValidation:rule="has(self.directory) != has(self.claims)",message="either directory or claims is required"
// +kubebuilder:validation:XValidation:rule="!has(self.directory) || has(self.nodeSelector) && size(self.nodeSelector) > 0",message="a directory requires a nodeSelector"
type StoragePoolSpec struct {
	Release Release `json:"release"`
	// Every filesystem mounted under this directory on a selected Kubernetes node is used as a disk. The directory must
	// be listed in the chart's operator.hostDirectories value.
	// +kubebuilder:validation:MaxLength=200
	// +kubebuilder:validation:Pattern=`^(/[A-Za-z0-9_][A-Za-z0-9_.-]*)+$`
	Directory string `json:"directory,omitempty"`
	// The disks, for clusters that forbid hostPath volumes. The pool then has one worker with the pool's name, which
	// runs where all claims can be mounted. A change restarts that worker.
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=128
	Claims []Claim `json:"claims,omitempty"`
	// The user that the workers run as. It must be able to read existing data, and to write to disks for new data. File
	// owners and modes are never changed.
	// +kubebuilder:default=65532
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=2147483647
	User *int64 `json:"user,omitempty"`
	// The group that the workers run as.
	// +kubebuilder:default=65532
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=2147483647
	Group      *int64 `json:"group,omitempty"`
	Scheduling `json:",inline"`
}

// Claim is a disk that Kubernetes mounts.
type Claim struct {
	// An existing PersistentVolumeClaim in the namespace NAMESPACE-RELEASE-workers. The disk has the same name.
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:Pattern=`^[a-z0-9][a-z0-9.-]*$`
	Name string `json:"name"`
	// Mount it read-only. Its data is proved, but not repaired, and no new data is placed on it.
	ReadOnly bool `json:"readOnly,omitempty"`
}

// StoragePoolStatus summarizes the servers. `kubectl smeshery disk list` shows each disk.
type StoragePoolStatus struct {
	// How many of the workers are ready, such as 9/10.
	Workers string `json:"workers,omitempty"`
	// How many workers have proofs due, which delays a drain of their Kubernetes nodes.
	Proving int32 `json:"proving"`
	Space   `json:",inline"`
	// +listType=map
	// +listMapKey=name
	Servers []ServerStatus `json:"servers,omitempty"`
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// Space describes disk usage. Sizes are rounded down.
type Space struct {
	// How many of the disks can be used, such as 11/12.
	Disks string `json:"disks,omitempty"`
	// The number of identities with data on the disks.
	Identities int32 `json:"identities"`
	// The total size of the usable filesystems.
	Size resource.Quantity `json:"size"`
	// The space left for new identities once the existing ones are fully initialized.
	FreeForData resource.Quantity `json:"freeForData"`
}

// ServerStatus is the state of one storage worker.
type ServerStatus struct {
	Name  string `json:"name"`
	Space `json:",inline"`
	// The start of the current or next period in which the server should not be rebooted.
	ProofsDueFrom *metav1.Time `json:"proofsDueFrom,omitempty"`
	// The end of that period. A drain waits until the server's proofs are done, but not beyond this time.
	ProofsDueUntil *metav1.Time `json:"proofsDueUntil,omitempty"`
	// Why it is not ready, as in the Ready condition.
	Reason string `json:"reason,omitempty"`
	// Set only for the first 20 servers with a problem.
	Message string `json:"message,omitempty"`
}

// StoragePoolList is a list of storage pools.
//
// +kubebuilder:object:root=true
type StoragePoolList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []StoragePool `json:"items"`
}
