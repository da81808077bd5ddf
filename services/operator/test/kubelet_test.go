//go:build kubernetes

package test

import (
	"context"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

const (
	gpu          = "example.com/gpu"
	selectedNode = "volume.kubernetes.io/selected-node"
)

func kubernetesNode(name string, cores, gpus int64) *corev1.Node {
	has := corev1.ResourceList{
		"cpu": *resource.NewQuantity(cores, resource.DecimalSI), gpu: *resource.NewQuantity(gpus, resource.DecimalSI),
		"memory": resource.MustParse("256Gi"), "pods": resource.MustParse("110"),
	}
	return &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: map[string]string{corev1.LabelHostname: name}},
		Status:     corev1.NodeStatus{Capacity: has, Allocatable: has},
	}
}

// errAgain repeats a controller's call without a backoff.
var errAgain = errors.New("not yet")

// onChange is a controller that only needs the object.
type onChange[T client.Object] func(context.Context, T) error

func (f onChange[T]) Reconcile(ctx context.Context, o T) (reconcile.Result, error) {
	err := f(ctx, o)
	if errors.Is(err, errAgain) {
		return reconcile.Result{RequeueAfter: tick}, nil
	}
	return reconcile.Result{}, err
}

// runKubernetesNodes provisions local volumes, and calls pods for each change. It returns a cached client.
func (w *world) runKubernetesNodes(pods onChange[*corev1.Pod]) client.Client {
	m, err := ctrl.NewManager(w.env.Config, ctrl.Options{
		Metrics: server.Options{BindAddress: "0"}, Controller: config.Controller{
			SkipNameValidation: new(true), MaxConcurrentReconciles: 8,
		},
	})
	require.NoError(w.t, err)
	claims := onChange[*corev1.PersistentVolumeClaim](w.provision)
	require.NoError(w.t, ctrl.NewControllerManagedBy(m).For(&corev1.PersistentVolumeClaim{}).
		Complete(reconcile.AsReconciler(m.GetClient(), claims)))
	require.NoError(w.t,
		ctrl.NewControllerManagedBy(m).For(&corev1.Pod{}).Complete(reconcile.AsReconciler(m.GetClient(), pods)))
	var running sync.WaitGroup
	running.Go(func() { assert.NoError(w.t, m.Start(w.t.Context())) })
	w.t.Cleanup(running.Wait)
	require.True(w.t, m.GetCache().WaitForCacheSync(w.t.Context()))
	return m.GetClient()
}

// provision binds a claim to a volume on the Kubernetes node that was selected for it.
func (w *world) provision(ctx context.Context, claim *corev1.PersistentVolumeClaim) error {
	at := claim.Annotations[selectedNode]
	if at == "" || claim.Spec.VolumeName != "" {
		return nil
	}
	volume := &corev1.PersistentVolume{ObjectMeta: metav1.ObjectMeta{Name: claim.Name},
		Spec: corev1.PersistentVolumeSpec{
			Capacity: claim.Spec.Resources.Requests, AccessModes: claim.Spec.AccessModes, StorageClassName: "local",
			ClaimRef: &corev1.ObjectReference{Namespace: claim.Namespace, Name: claim.Name, UID: claim.UID},
			PersistentVolumeSource: corev1.PersistentVolumeSource{
				Local: &corev1.LocalVolumeSource{Path: "/" + claim.Name},
			},
			NodeAffinity: &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{
				NodeSelectorTerms: []corev1.NodeSelectorTerm{{
					MatchExpressions: []corev1.NodeSelectorRequirement{
						{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{at}},
					},
				}},
			}},
		}}
	if err := w.Create(ctx, volume); client.IgnoreAlreadyExists(err) != nil {
		return err
	}
	claim.Spec.VolumeName, claim.Annotations["pv.kubernetes.io/bind-completed"] = claim.Name, "yes"
	return w.Update(ctx, claim)
}

// kubelet runs the containers of pods as processes, with a directory for each claim. Only Kubernetes nodes
// whose names begin with "opencl" see the devices of this one. There is room for one GPU worker.
type kubelet struct {
	*world
	mu      sync.Mutex
	workers map[types.UID]*process
}

func (w *world) startKubelet() {
	w.runKubernetesNodes((&kubelet{world: w, workers: make(map[types.UID]*process)}).sync)
}

func (k *kubelet) sync(ctx context.Context, pod *corev1.Pod) error {
	k.mu.Lock()
	defer k.mu.Unlock()
	switch p := k.workers[pod.UID]; {
	case pod.DeletionTimestamp != nil:
		if p != nil {
			p.stop()
		}
		return k.finish(ctx, pod)
	case pod.Spec.NodeName == "", pod.Status.Phase != corev1.PodPending:
		return nil
	case p == nil:
		token, err := k.mountToken(ctx, pod)
		if err != nil {
			return err
		}
		if pod.Labels[api.LabelRole] == "gpu" {
			k.workers[pod.UID] = k.startGPUWorker(pod, token)
		} else {
			k.workers[pod.UID] = k.start(bin+"smeshery", k.args(pod, token)...)
		}
	}
	if pod.Labels[api.LabelRole] == "gpu" {
		return k.probe(ctx, pod)
	}
	return k.markReady(ctx, pod)
}

func (k *kubelet) startGPUWorker(pod *corev1.Pod, token string) *process {
	command := slices.Concat([]string{bin + "smeshery"}, k.args(pod, token),
		[]string{"--listen", k.gpuWorker, "--admin", k.gpuAdmin})
	if !strings.HasPrefix(pod.Spec.NodeName, "opencl") {
		command = slices.Insert(command, 0, "POST_OCL_PLATFORMS_BLACKLIST=.")
	}
	return k.start("env", command...)
}

// probe reports a GPU worker that is ready, or that has exited as it would after a restart. Until then it is repeated.
func (k *kubelet) probe(ctx context.Context, pod *corev1.Pod) error {
	p := k.workers[pod.UID]
	select {
	case <-p.exited:
		pod.Status.Phase = corev1.PodRunning
		exit := &corev1.ContainerStateTerminated{
			Reason: "Error", ExitCode: int32(p.ProcessState.ExitCode()), Message: p.output(),
		}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{
			{Name: pod.Spec.Containers[0].Name, RestartCount: 1, State: corev1.ContainerState{Terminated: exit}},
		}
		return k.Status().Update(ctx, pod)
	default:
	}
	response, err := http.Get("http://" + k.gpuAdmin + "/readyz")
	if err != nil {
		return errAgain
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return errAgain
	}
	return k.markReady(ctx, pod)
}

// mountToken returns the file with a pod's token. It fails until the operator has created the Secret.
func (k *kubelet) mountToken(ctx context.Context, pod *corev1.Pod) (string, error) {
	n := slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Secret != nil })
	secret := &corev1.Secret{ObjectMeta: inWorkers(pod.Spec.Volumes[n].Secret.SecretName)}
	if err := k.Get(ctx, client.ObjectKeyFromObject(secret), secret); err != nil {
		return "", err
	}
	path := filepath.Join(k.dir, secret.Name)
	return path, os.WriteFile(path, secret.Data["token"], 0o600)
}

// args returns the arguments of a pod with the paths and addresses of this machine.
func (k *kubelet) args(pod *corev1.Pod, token string) (args []string) {
	here := strings.NewReplacer(
		"/token/token", token,
		"/data/worker", filepath.Join(k.dir, string(pod.UID)),
		"/mnt/smeshery", k.diskRoot(),
		"=:9090", "=127.0.0.1:0",
		"=:9098", "=127.0.0.1:0",
	)
	for _, arg := range pod.Spec.Containers[0].Args {
		if strings.HasSuffix(arg, ":9097") {
			arg = k.listener
		}
		args = append(args, here.Replace(arg))
	}
	for _, v := range pod.Spec.Volumes {
		if claim := v.PersistentVolumeClaim; claim != nil { // a real kubelet mounts it, which needs root
			dir := filepath.Join(k.dir, claim.ClaimName)
			assert.NoError(k.t, os.MkdirAll(dir, 0o755))
			args = append(args, "--disk="+claim.ClaimName+"="+dir)
		}
	}
	return args
}

func (w *world) markReady(ctx context.Context, pod *corev1.Pod) error {
	pod.Status.Phase = corev1.PodRunning
	pod.Status.Conditions = append(pod.Status.Conditions,
		corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionTrue})
	return w.Status().Update(ctx, pod)
}

func (w *world) finish(ctx context.Context, pod *corev1.Pod) error {
	return client.IgnoreNotFound(w.Delete(ctx, pod, client.GracePeriodSeconds(0), client.Preconditions{UID: &pod.UID}))
}
