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
	// GPU workers, shared by all storage workers in the release. New data is not initialized until a pool has them.
	GPU *GPUWorkers `json:"gpu,omitempty"`
	// Workers that help the storage workers in each cycle gap.
	K2Pow *K2PowWorkers `json:"k2pow,omitempty"`
}

// Scheduling holds a worker pod's scheduling settings, as in a pod spec.
type Scheduling struct {
	NodeSelector map[string]string   `json:"nodeSelector,omitempty"`
	Tolerations  []corev1.Toleration `json:"tolerations,omitempty"`
	// The chart's default requests half a core and 3 GiB, which leaves room for the RandomX dataset, or 1 GiB for a
	// GPU worker. The chart's limits still apply to resources that have no limit here. Claims are not supported.
	// +kubebuilder:validation:XValidation:rule="!has(self.claims) || size(self.claims) == 0",message="claims are not supported; request devices in limits, such as nvidia.com/gpu"
	Resources        *corev1.ResourceRequirements `json:"resources,omitempty"`
	RuntimeClassName *string                      `json:"runtimeClassName,omitempty"`
	// What the pods need for the devices or the disks of their Kubernetes nodes.
	SecurityContext *SecurityContext `json:"securityContext,omitempty"`
}

// SecurityContext is the part of a pod's security context that depends on the Kubernetes nodes.
type SecurityContext struct {
	// Numeric ids of groups on the Kubernetes nodes, which are added to the chart's. GPUs of AMD and Intel usually need
	// the group render.
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:Minimum=0
	// +kubebuilder:validation:items:Maximum=2147483647
	SupplementalGroups []int64 `json:"supplementalGroups,omitempty"`
	// They replace the chart's.
	SELinuxOptions *SELinuxOptions `json:"seLinuxOptions,omitempty"`
}

// SELinuxOptions are the SELinux label of a pod.
type SELinuxOptions struct {
	// Any other type than container_t must be in the chart's value operator.seLinuxTypes.
	Type string `json:"type,omitempty"`
	// The level, such as s0:c10,c20. By default each pod gets categories of its own.
	Level string `json:"level,omitempty"`
}

// GPUWorkers are ready when each of their devices has computed correct labels. A Kubernetes node runs one, which uses
// all GPUs that it sees. So with an extended resource, such as nvidia.com/gpu, request all GPUs of a server.
type GPUWorkers struct {
	Scheduling `json:",inline"`
	// The most pods at a time, including pending pods. It also limits the Kubernetes nodes that an autoscaler fills.
	// +kubebuilder:default=256
	// +kubebuilder:validation:Minimum=1
	MaxWorkers int32 `json:"maxWorkers,omitempty"`
	// The most pods that wait for a Kubernetes node at a time. An autoscaler adds that many Kubernetes nodes at once.
	// +kubebuilder:default=1
	// +kubebuilder:validation:Minimum=1
	MaxPendingWorkers int32 `json:"maxPendingWorkers,omitempty"`
	// The minimum memory that each device must have.
	MinMemory resource.Quantity `json:"minMemory,omitempty"`
	// A build of smeshery-opencl with the driver. The default is the release's image.
	Image string `json:"image,omitempty"`
}

// K2PowWorkers run from shortly before any schedule's cycle gap until its proofs are done. Each Kubernetes node runs at
// most one.
type K2PowWorkers struct {
	Scheduling `json:",inline"`
	// The number of workers that run during a cycle gap.
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=1000
	Workers int32 `json:"workers"`
	// How long before the cycle gap the workers start.
	// +kubebuilder:default=600
	// +kubebuilder:validation:Minimum=1
	WarmUpSeconds int32 `json:"warmUpSeconds,omitempty"`
}

// WorkerPoolStatus counts Kubernetes nodes, workers and work.
type WorkerPoolStatus struct {
	// Kubernetes nodes on which a GPU worker has passed its self-test.
	KubernetesNodes int32 `json:"kubernetesNodes"`
	// Kubernetes nodes that GPU workers avoid, because a worker kept exiting there.
	FailedKubernetesNodes int32 `json:"failedKubernetesNodes,omitempty"`
	// The Kubernetes node on which a GPU worker failed last, with its error.
	LastGPUFailure string `json:"lastGPUFailure,omitempty"`
	// GPU workers that are ready.
	GPUWorkers int32 `json:"gpuWorkers"`
	// GPU workers that wait for a Kubernetes node.
	PendingGPUWorkers int32 `json:"pendingGPUWorkers,omitempty"`
	// The PoST data that the running storage workers still have to write.
	ToInitialize resource.Quantity `json:"toInitialize,omitempty"`
	// The number of running k2pow workers.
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
