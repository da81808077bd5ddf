package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// GroupVersion is that of all resources.
var GroupVersion = schema.GroupVersion{Group: "smeshery.io", Version: "v1alpha1"}

// AddToScheme registers the resources.
func AddToScheme(s *runtime.Scheme) {
	s.AddKnownTypes(GroupVersion, &Identity{}, &IdentityList{}, &IdentitySet{}, &IdentitySetList{}, &WorkerPool{},
		&WorkerPoolList{})
	metav1.AddToGroupVersion(s, GroupVersion)
}

// Labels of the objects that the operator creates.
const (
	LabelIdentity = "smeshery.io/identity"
	LabelSet      = "smeshery.io/set"
	LabelPool     = "smeshery.io/pool"
	// LabelRole is initialize, prove or probe.
	LabelRole = "smeshery.io/role"
)

// MovedTo is an annotation of a key's Secret. With an identity's ticket as its value, it states that no other node
// signs with the key, or ever will.
const MovedTo = "smeshery.io/moved-to"

// Units is an annotation of a claim: the size of its PoST data, with which a set creates its identity again.
const Units = "smeshery.io/units"

// Entries of an identity's Secrets.
const (
	KeyEntry     = "key"
	RecordsEntry = "records.json"
)

// Finalizer retains an Identity until it is retired and its records are stored.
const Finalizer = "smeshery.io/retire"

// Types of conditions.
const (
	// Ready is true while there is no problem; all resources have it.
	Ready = "Ready"
	// KeyImported is true if the node has an identity's key and its present spec.
	KeyImported = "KeyImported"
)

// WaitingForKubernetesNode is the reason of the identities that are initialized next. It can last for weeks, and
// requires no action.
const WaitingForKubernetesNode = "WaitingForKubernetesNode"

// ClaimSuffix follows the name of an identity in that of its PersistentVolumeClaim.
const ClaimSuffix = "-data"

// KeySecret returns the name of the Secret with the key.
func (i *Identity) KeySecret() string { return i.Name + "-key" }

// RecordsSecret returns the name of the Secret with the records of the last retirement.
func (i *Identity) RecordsSecret() string { return i.Name + "-records" }

// Claim returns the name of the PersistentVolumeClaim with the PoST data.
func (i *Identity) Claim() string { return i.Name + ClaimSuffix }

// Worker returns the name of the post-worker's pod. It is always the same, so that there are never two.
func (i *Identity) Worker() string { return i.Name + "-worker" }
