package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// WorkerPool describes the pods that initialize and prove PoST data. An identity has a pod only
// while it has such work.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=smeshery
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 40",message="the name must have at most 40 characters"
// +kubebuilder:printcolumn:name=Status,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name=Kubernetes-Nodes,type=integer,JSONPath=.status.kubernetesNodes
// +kubebuilder:printcolumn:name=Initializing,type=integer,JSONPath=.status.initializing
// +kubebuilder:printcolumn:name=Proving,type=integer,JSONPath=.status.proving
// +kubebuilder:printcolumn:name=Queued,type=integer,JSONPath=.status.queued
// +kubebuilder:printcolumn:name=Next-Gap,type=string,JSONPath=.status.nextGap
type WorkerPool struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec WorkerPoolSpec `json:"spec"`
	// +optional
	Status WorkerPoolStatus `json:"status,omitzero"`
}

// WorkerPoolSpec is what workers ask of the scheduler.
type WorkerPoolSpec struct {
	Release Release `json:"release"`
	// For all pods: a local volume is proved on the Kubernetes node that initialized it.
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`
	// Workers that initialize. Without an extended resource, such as nvidia.com/gpu, a Kubernetes node
	// runs one at a time.
	// +kubebuilder:default={}
	Initialize Workers `json:"initialize,omitempty"`
	// Workers that prove.
	// +kubebuilder:default={}
	Prove Workers `json:"prove,omitempty"`
	// Initialize only on Kubernetes nodes where a probe finds this device. Without it, CPUs initialize.
	OpenCL *OpenCL `json:"openCL,omitempty"`
	// How long before the cycle gap the first workers start.
	// +kubebuilder:default=600
	// +kubebuilder:validation:Minimum=1
	WarmUpSeconds int32 `json:"warmUpSeconds,omitempty"`
}

// Workers are parts of a pod's spec.
type Workers struct {
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`
	// The default has room for the dataset of RandomX.
	// +kubebuilder:default={requests: {cpu: "1", memory: "2560Mi"}}
	Resources        *corev1.ResourceRequirements `json:"resources,omitempty"`
	RuntimeClassName *string                      `json:"runtimeClassName,omitempty"`
}

// OpenCL selects a device.
type OpenCL struct {
	// Its id in `smeshery post providers` within the pod.
	// +kubebuilder:validation:Minimum=0
	Device int32 `json:"device,omitempty"`
	// The least memory that it must have.
	MinMemory resource.Quantity `json:"minMemory,omitempty"`
	// A build of smeshery-opencl with its driver. The default is that of the release.
	Image string `json:"image,omitempty"`
}

// WorkerPoolStatus counts Kubernetes nodes and work.
type WorkerPoolStatus struct {
	// Kubernetes nodes that can initialize.
	KubernetesNodes int32 `json:"kubernetesNodes"`
	// Initializing workers that have a Kubernetes node.
	Initializing int32 `json:"initializing"`
	// Other workers that have a Kubernetes node.
	Proving int32 `json:"proving"`
	// Identities that wait for a worker.
	Queued int32 `json:"queued"`
	// The start of the first cycle gap in which an identity has to prove.
	NextGap *metav1.Time `json:"nextGap,omitempty"`
	// +listType=map
	// +listMapKey=type
	Conditions []metav1.Condition `json:"conditions,omitempty"`
}

// WorkerPoolList is a list of pools.
//
// +kubebuilder:object:root=true
type WorkerPoolList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`
	Items           []WorkerPool `json:"items"`
}
