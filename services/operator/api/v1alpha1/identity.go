package v1alpha1

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// Identity is one smesher: a key in the Secret NAME-key, and PoST data on a StoragePool disk. Its labels are its tags.
// Deleting the resource retires the identity, keeps the key and the data, and adds the Secret NAME-records.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=smeshery
// +kubebuilder:metadata:annotations="helm.sh/resource-policy=keep"
// +kubebuilder:metadata:annotations="argocd.argoproj.io/sync-options=Prune=false,Delete=false"
// +kubebuilder:metadata:annotations="kustomize.toolkit.fluxcd.io/prune=disabled"
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 56",message="the name must have at most 56 characters"
// +kubebuilder:printcolumn:name=State,type=string,JSONPath=.status.state
// +kubebuilder:printcolumn:name=Signing,type=string,JSONPath=.status.signing
// +kubebuilder:printcolumn:name=Status,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name=Init,type=string,JSONPath=.status.initialized
// +kubebuilder:printcolumn:name=Labels/s,type=integer,JSONPath=.status.labelsPerSecond
// +kubebuilder:printcolumn:name=ETA,type=string,JSONPath=.status.eta
// +kubebuilder:printcolumn:name=Epoch,type=integer,JSONPath=.status.epoch
// +kubebuilder:printcolumn:name=Weight,type=integer,JSONPath=.status.weight
// +kubebuilder:printcolumn:name=Deadline,type=string,JSONPath=.status.deadline
// +kubebuilder:printcolumn:name=Last-Reward,type=date,JSONPath=.status.lastReward.time
// +kubebuilder:printcolumn:name=Units,type=integer,JSONPath=.status.units,priority=1
// +kubebuilder:printcolumn:name=Disk,type=string,JSONPath=.status.disk,priority=1
// +kubebuilder:printcolumn:name=Schedule,type=string,JSONPath=.status.schedule,priority=1
// +kubebuilder:printcolumn:name=ID,type=string,JSONPath=.status.id,priority=1
type Identity struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec   IdentitySpec   `json:"spec"`
	Status IdentityStatus `json:"status,omitempty"`
}

// Release is the name of the Helm release in this namespace whose node and operator are used.
//
// +kubebuilder:validation:MinLength=1
// +kubebuilder:validation:MaxLength=53
// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="the release cannot be changed"
type Release string

// IdentitySpec is the desired state of an identity.
//
// +kubebuilder:validation:XValidation:rule="has(self.units) || has(self.existingKey) && self.existingKey",message="units is required unless existingKey is set"
type IdentitySpec struct {
	Release Release `json:"release"`
	// The size of the PoST data; on mainnet a unit is 64 GiB. Raising it grows existing data, and lowering it
	// requires confirmation. An existing key without units waits for its data, and gets no new data.
	// +kubebuilder:validation:Minimum=1
	Units int32 `json:"units,omitempty"`
	// The reward address, starting with the next proof. The default is the node's coinbase. A member of an IdentitySet
	// keeps an address that it was given, and returns to the set's when the field is removed.
	Coinbase string `json:"coinbase,omitempty"`
	// Wait for the key's Secret, instead of generating a key if there is none.
	ExistingKey bool `json:"existingKey,omitempty"`
	// Where new data may be placed: a storage worker name, a disk name, or WORKER:DISK. The default is any disk with
	// free space. Existing data is used wherever it is.
	// +kubebuilder:validation:MaxLength=512
	Placement string `json:"placement,omitempty"`
	// The name of one of the node's PoET schedules, or auto. The default is the node's. A change that may
	// cost an epoch requires a confirmation.
	// +kubebuilder:validation:MaxLength=64
	Schedule string `json:"schedule,omitempty"`
}

// Options returns the options that the spec requests from the node.
func (s *IdentitySpec) Options() *pb.IdentityOptions {
	return &pb.IdentityOptions{
		Units:     uint32(s.Units),
		Coinbase:  strings.ToLower(s.Coinbase),
		Placement: s.Placement,
		Schedule:  s.Schedule,
	}
}

// IdentityStatus is the observed state of an identity.
type IdentityStatus struct {
	// The public key in hex, once the node has imported the key.
	ID string `json:"id,omitempty"`
	// The state as shown by the console and the CLI, such as "waiting for PoET".
	State string `json:"state,omitempty"`
	// The state's name in the node's API, such as waiting_for_poet. Use this in scripts.
	Phase string `json:"phase,omitempty"`
	// The signing state: active, or else listening, halted or retired with a reason code.
	Signing string `json:"signing,omitempty"`
	// The value for the annotation that confirms a key transfer, while one is required.
	Ticket string `json:"ticket,omitempty"`
	// The UID and version of the Secret from which the key was imported.
	CheckedSecret string `json:"checkedSecret,omitempty"`
	// The resource has received the tags that the node had for this key. Since then, its labels are the tags.
	TagsAdopted bool `json:"tagsAdopted,omitempty"`
	// The share of the labels that have been written.
	Initialized string `json:"initialized,omitempty"`
	// The current initialization speed.
	LabelsPerSecond int64 `json:"labelsPerSecond,omitempty"`
	// The remaining initialization time at that speed.
	ETA string `json:"eta,omitempty"`
	// The publish epoch of the last ATX.
	Epoch int64 `json:"epoch,omitempty"`
	// The weight of the last ATX.
	Weight int64 `json:"weight,omitempty"`
	// When its next registration or ATX is due.
	Deadline   *metav1.Time `json:"deadline,omitempty"`
	LastReward *Reward      `json:"lastReward,omitempty"`
	// The size that is in use.
	Units int64 `json:"units,omitempty"`
	// The progress of a resize or move, or why it is waiting.
	Change string `json:"change,omitempty"`
	// Where its data is, as WORKER:DISK.
	Disk string `json:"disk,omitempty"`
	// The PoET schedule of its pending ATX, or else of its next one.
	Schedule string `json:"schedule,omitempty"`
	// KeyImported and Ready.
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// Reward is what an identity earned in a layer.
type Reward struct {
	Layer  int64       `json:"layer"`
	Time   metav1.Time `json:"time"`
	Smidge int64       `json:"smidge"`
}

// IdentityList is a list of identities.
//
// +kubebuilder:object:root=true
type IdentityList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []Identity `json:"items"`
}

// Complete is IdentityStatus.Initialized of data that can be proved.
const Complete = "100%"
