package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// IdentitySet manages the identities NAME-0, NAME-1 and so on. A change to its spec applies to all of them,
// except that a member keeps a coinbase of its own.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:subresource:scale:specpath=.spec.replicas,statuspath=.status.replicas
// +kubebuilder:resource:categories=smeshery
// +kubebuilder:metadata:annotations="helm.sh/resource-policy=keep"
// +kubebuilder:metadata:annotations="argocd.argoproj.io/sync-options=Prune=false,Delete=false"
// +kubebuilder:metadata:annotations="kustomize.toolkit.fluxcd.io/prune=disabled"
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 50",message="the name must have at most 50 characters"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.spec.fill) || !oldSelf.spec.fill || (has(self.spec.fill) && self.spec.fill)",message="fill cannot be turned off; to stop filling, keep fill and set replicas to 0, which retires no identity"
// +kubebuilder:printcolumn:name=Status,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name=Desired,type=integer,JSONPath=.spec.replicas
// +kubebuilder:printcolumn:name=Ready,type=integer,JSONPath=.status.ready
// +kubebuilder:printcolumn:name=Initialized,type=integer,JSONPath=.status.initialized
// +kubebuilder:printcolumn:name=Weight,type=integer,JSONPath=.status.weight
// +kubebuilder:printcolumn:name=Age,type=date,JSONPath=.metadata.creationTimestamp
type IdentitySet struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec IdentitySetSpec `json:"spec"`
	// +optional
	Status IdentitySetStatus `json:"status,omitzero"`
}

// IdentitySetSpec is the spec of each identity, and their number.
//
// +kubebuilder:validation:XValidation:rule="has(self.units)",message="units is required"
type IdentitySetSpec struct {
	// The number of identities; lowering it retires the last ones. With fill, it is only a limit and retires none.
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=100000
	Replicas int32 `json:"replicas"`
	// Add identities only where a disk has free space for them, and can prove them in time. Replicas is then the upper
	// limit. The set adds no identity while existingKey is set. Fill cannot be turned off.
	Fill         bool `json:"fill,omitempty"`
	IdentitySpec `json:",inline"`
}

// IdentitySetStatus summarizes the identities.
type IdentitySetStatus struct {
	// Identities that exist, including those that are being retired.
	Replicas int32 `json:"replicas"`
	// Identities without a problem.
	Ready int32 `json:"ready"`
	// Identities with complete PoST data.
	Initialized int32 `json:"initialized"`
	// The sum of the weights of their last ATXs.
	Weight int64 `json:"weight"`
	// With fill, up to this many more identities would fit on the disks if the node had more PoET schedules.
	FitWithMoreSchedules int64 `json:"fitWithMoreSchedules,omitempty"`
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// IdentitySetList is a list of sets.
//
// +kubebuilder:object:root=true
type IdentitySetList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []IdentitySet `json:"items"`
}
