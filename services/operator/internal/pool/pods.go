package pool

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/plan"
)

// Values of api.LabelRole.
const (
	roleInitialize = "initialize"
	roleProve      = "prove"
	roleProbe      = "probe"
)

// revision is an annotation with a hash of what a pod was made from.
const revision = "smeshery.io/revision"

func hash(parts ...any) string {
	raw, _ := json.Marshal(parts) // never fails for objects of the API
	sum := sha256.Sum256(raw)
	return hex.EncodeToString(sum[:8])
}

// base returns the template with the pool's settings.
func (p *pass) base(role string, w *api.Workers) *corev1.Pod {
	t := p.template.Template.DeepCopy()
	pod := &corev1.Pod{Spec: t.Spec, ObjectMeta: metav1.ObjectMeta{
		Namespace: p.Namespace, Annotations: t.Annotations,
		Labels: labels.Merge(t.Labels, labels.Set{api.LabelPool: p.pool.Name, api.LabelRole: role}),
		OwnerReferences: []metav1.OwnerReference{
			{APIVersion: "v1", Kind: "PodTemplate", Name: p.template.Name, UID: p.template.UID, Controller: new(true)},
		},
	}}
	pod.Spec.NodeSelector = labels.Merge(pod.Spec.NodeSelector, w.NodeSelector)
	pod.Spec.Tolerations = append(pod.Spec.Tolerations, p.pool.Spec.Tolerations...)
	pod.Spec.RuntimeClassName, pod.Spec.Affinity = w.RuntimeClassName, new(corev1.Affinity)
	pod.Spec.Containers[0].Resources = *w.Resources
	return pod
}

func withRevision(pod *corev1.Pod) *corev1.Pod {
	metav1.SetMetaDataAnnotation(&pod.ObjectMeta, revision, hash(pod.Annotations, pod.Spec))
	return pod
}

func (p *pass) prover() *corev1.Pod { return withRevision(p.base(roleProve, &p.pool.Spec.Prove)) }

func (p *pass) initializer() *corev1.Pod {
	pod := p.base(roleInitialize, &p.pool.Spec.Initialize)
	c := &pod.Spec.Containers[0]
	if cl := p.pool.Spec.OpenCL; cl != nil {
		c.Image = cmp.Or(cl.Image, p.cfg.OpenCLImage)
		c.Args = append(c.Args, fmt.Sprintf("--smeshing-opts-provider=%d", cl.Device))
		pod.Spec.Affinity.NodeAffinity = affinity(
			corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{
				{
					Key: p.label(labelMemory), Operator: corev1.NodeSelectorOpGt, Values: []string{
						strconv.FormatInt(p.minMemory()-1, 10),
					},
				},
			}})
	}
	if len(extended(pod)) == 0 { // nothing else prevents that two share a device
		pod.Spec.Affinity.PodAntiAffinity = &corev1.PodAntiAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{
				{TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: pod.Labels}},
			},
		}
	}
	return withRevision(pod)
}

func affinity(term corev1.NodeSelectorTerm) *corev1.NodeAffinity {
	return &corev1.NodeAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
			NodeSelectorTerms: []corev1.NodeSelectorTerm{term},
		},
	}
}

// extended returns the resources of device plugins that a pod needs.
func extended(pod *corev1.Pod) corev1.ResourceList {
	found := make(corev1.ResourceList)
	for name, amount := range pod.Spec.Containers[0].Resources.Limits {
		if strings.Contains(string(name), "/") {
			found[name] = amount
		}
	}
	return found
}

func (p *pass) worker(base *corev1.Pod, i *api.Identity, job *plan.Job) *corev1.Pod {
	pod := base.DeepCopy()
	pod.Name, pod.Labels[api.LabelIdentity] = i.Worker(), i.Name
	if job.GivesWay() {
		pod.Spec.PriorityClassName = p.cfg.LowPriority
	}
	c := &pod.Spec.Containers[0]
	c.Args = append(c.Args, "--disk="+i.Claim()+"=/data")
	pod.Spec.Volumes = append(slices.DeleteFunc(pod.Spec.Volumes, func(v corev1.Volume) bool {
		return v.Name == "data"
	}), corev1.Volume{
		Name: "data", VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: i.Claim()},
		},
	})
	return pod
}

// probe returns a pod that sees the devices of an initializing worker, but has none of its logins.
func probe(initializer *corev1.Pod, name, kubernetesNode string) *corev1.Pod {
	pod := initializer.DeepCopy()
	pod.Name, pod.Labels[api.LabelRole], pod.Spec.RestartPolicy = name, roleProbe, corev1.RestartPolicyNever
	pod.Spec.ActiveDeadlineSeconds = new(int64(600)) // drivers can hang
	pod.Spec.Affinity = &corev1.Affinity{NodeAffinity: affinity(
		corev1.NodeSelectorTerm{MatchFields: []corev1.NodeSelectorRequirement{
			{Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{kubernetesNode}},
		}})}
	for n := range pod.Spec.Volumes {
		pod.Spec.Volumes[n].VolumeSource = corev1.VolumeSource{EmptyDir: new(corev1.EmptyDirVolumeSource)}
	}
	c := &pod.Spec.Containers[0]
	c.Command, c.Args = []string{"sh", "-c", "smeshery post providers --json >" + c.TerminationMessagePath}, nil
	c.Resources = corev1.ResourceRequirements{Limits: extended(pod)}
	c.Ports, c.StartupProbe, c.LivenessProbe, c.ReadinessProbe = nil, nil, nil, nil
	return pod
}
