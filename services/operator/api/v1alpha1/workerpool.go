package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// WorkerPool describes workers without volumes: GPU workers, which compute the labels of new PoST
// data, and k2pow workers, which solve proofs of work. Each kind runs only while there is work for it.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:categories=smeshery
// +kubebuilder:metadata:annotations="helm.sh/resource-policy=keep"
// +kubebuilder:metadata:annotations="argocd.argoproj.io/sync-options=Prune=false,Delete=false"
// +kubebuilder:metadata:annotations="kustomize.toolkit.fluxcd.io/prune=disabled"
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 40",message="the name must have at most 40 characters"
// +kubebuilder:printcolumn:name=Status,type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name=Kubernetes-Nodes,type=integer,JSONPath=.status.kubernetesNodes
// +kubebuilder:printcolumn:name=GPU-Workers,type=integer,JSONPath=.status.gpuWorkers
// +kubebuilder:printcolumn:name=To-Initialize,type=string,JSONPath=.status.toInitialize
// +kubebuilder:printcolumn:name=K2pow-Workers,type=integer,JSONPath=.status.k2powWorkers
// +kubebuilder:printcolumn:name=Next-Gap,type=string,JSONPath=.status.nextGap
type WorkerPool struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Spec WorkerPoolSpec `json:"spec"`
	// +optional
	Status WorkerPoolStatus `json:"status,omitzero"`
}

// WorkerPoolSpec has one kind of workers, or both.
//
// +kubebuilder:validation:XValidation:rule="has(self.gpu) || has(self.k2pow)",message="gpu or k2pow is required"
type WorkerPoolSpec struct {
	Release Release `json:"release"`
	// GPU workers, for all storage workers of the release. Unless a pool has them, new data waits.
	GPU *GPUWorkers `json:"gpu,omitempty"`
	// Workers that help the storage workers in each cycle gap.
	K2Pow *K2PowWorkers `json:"k2pow,omitempty"`
}

// Scheduling is what a worker's pod asks of the scheduler, as in a pod's spec.
type Scheduling struct {
	NodeSelector map[string]string   `json:"nodeSelector,omitempty"`
	Tolerations  []corev1.Toleration `json:"tolerations,omitempty"`
	// The default is the chart's. It requests half a core and 3 GiB, which has room for the dataset of RandomX, and
	// for a GPU worker 1 GiB. The chart's limits still apply to what has no limit here.
	Resources        *corev1.ResourceRequirements `json:"resources,omitempty"`
	RuntimeClassName *string                      `json:"runtimeClassName,omitempty"`
}

// GPUWorkers run on Kubernetes nodes where a probe finds an OpenCL device. A Kubernetes node runs one, which uses all
// GPUs that it sees. So with an extended resource, such as nvidia.com/gpu, request all GPUs of a server.
type GPUWorkers struct {
	Scheduling `json:",inline"`
	// The most that run at a time.
	// +kubebuilder:default=256
	// +kubebuilder:validation:Minimum=1
	MaxWorkers int32 `json:"maxWorkers,omitempty"`
	// The least memory that each device must have.
	MinMemory resource.Quantity `json:"minMemory,omitempty"`
	// A build of smeshery-opencl with the driver. The default is the release's image.
	Image string `json:"image,omitempty"`
}

// K2PowWorkers run from shortly before the cycle gap of any schedule until its proofs are made. A Kubernetes node
// runs one.
type K2PowWorkers struct {
	Scheduling `json:",inline"`
	// How many run in a gap.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	Workers int32 `json:"workers"`
	// How long before the gap they start.
	// +kubebuilder:default=600
	// +kubebuilder:validation:Minimum=1
	WarmUpSeconds int32 `json:"warmUpSeconds,omitempty"`
}

// WorkerPoolStatus counts Kubernetes nodes, workers and work.
type WorkerPoolStatus struct {
	// Kubernetes nodes on which GPU workers can run.
	KubernetesNodes int32 `json:"kubernetesNodes"`
	// GPU workers that run.
	GPUWorkers int32 `json:"gpuWorkers"`
	// The PoST data that the running storage workers still have to write.
	ToInitialize resource.Quantity `json:"toInitialize,omitempty"`
	// k2pow workers that run.
	K2PowWorkers int32 `json:"k2powWorkers"`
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
