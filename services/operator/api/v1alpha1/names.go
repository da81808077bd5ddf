package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
)

// GroupVersion is the API group and the version of all resources.
var GroupVersion = schema.GroupVersion{Group: "smeshery.io", Version: "v1alpha1"}

// AddToScheme registers the resources.
func AddToScheme(s *runtime.Scheme) {
	s.AddKnownTypes(GroupVersion, &Identity{}, &IdentityList{}, &IdentitySet{}, &IdentitySetList{}, &WorkerPool{},
		&WorkerPoolList{}, &StoragePool{}, &StoragePoolList{})
	metav1.AddToGroupVersion(s, GroupVersion)
}

// Labels of the objects that the operator creates.
const (
	LabelIdentity      = "smeshery.io/identity"
	LabelSet           = "smeshery.io/set"
	LabelPool          = "smeshery.io/pool"
	LabelStoragePool   = "smeshery.io/storage-pool"
	LabelStorageWorker = "smeshery.io/storage-worker"
	// LabelRole is storage, mount, timer, gpu or k2pow.
	LabelRole = "smeshery.io/role"
)

// LabelRetired marks the Secret of a key that may sign on another node. No set creates an Identity for that key.
const LabelRetired = "smeshery.io/retired"

// MovedTo is an annotation of a key's Secret. With an identity's ticket as its value, it states that no other node
// signs with the key, or ever will.
const MovedTo = "smeshery.io/moved-to"

// Confirm is an annotation of an Identity. With the value that its condition Ready states, it accepts what a change of
// the spec loses: labels, or an epoch. The operator removes it when the change is made.
const Confirm = "smeshery.io/confirm"

// SetCoinbase is an annotation of a member of an IdentitySet. It has the coinbase that the set has given to the member.
// Any other coinbase is the member's own.
const SetCoinbase = "smeshery.io/set-coinbase"

// Entries of an identity's Secrets.
const (
	KeyEntry     = "key"
	RecordsEntry = "records.json"
)

// Finalizer keeps an Identity until it is retired and its records are stored.
const Finalizer = "smeshery.io/retire"

// Types of conditions.
const (
	// Ready is true while there is no problem; all resources have it.
	Ready = "Ready"
	// KeyImported is true if the node has an identity's key and its current spec.
	KeyImported = "KeyImported"
	// GPUAvailable is true while a GPU worker of a pool is ready. A pool has it only while there are labels to compute.
	GPUAvailable = "GPUAvailable"
)

// KeyFileSuffix follows the name of an identity in the name of its key file on the node. The operator never retires
// an identity with another name.
const KeyFileSuffix = keyfile.ResourceSuffix

// KeyFile returns the name of the key on the node.
func (i *Identity) KeyFile() string { return i.Name + KeyFileSuffix }

// KeySecret returns the name of the Secret with the key.
func (i *Identity) KeySecret() string { return i.Name + "-key" }

// RecordsSecret returns the name of the Secret with the records of the last retirement.
func (i *Identity) RecordsSecret() string { return i.Name + "-records" }

// StoragePod returns the name of a storage worker's pod. It is always the same, so that there are never two.
func StoragePod(worker string) string { return "storage-" + worker }
