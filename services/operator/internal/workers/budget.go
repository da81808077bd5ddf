package workers

import (
	"cmp"
	"context"
	"fmt"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

// protect gives each server a PodDisruptionBudget while its proofs are due, and deletes the pool's other budgets.
func (p *storagePass) protect(ctx context.Context, base *corev1.Pod, servers []*server) error {
	var all policyv1.PodDisruptionBudgetList
	if err := p.List(ctx, &all, client.MatchingLabels{api.LabelStoragePool: p.name}); err != nil {
		return err
	}
	unneeded := make(map[string]*policyv1.PodDisruptionBudget)
	for n := range all.Items {
		unneeded[all.Items[n].Labels[api.LabelStorageWorker]] = &all.Items[n]
	}
	var batch cluster.Batch
	var problem error
	for _, s := range servers {
		switch {
		case s.pod != nil && s.hasProofsDue():
			problem = cmp.Or(problem, s.setBudget(ctx, &batch, base, unneeded[s.worker]))
			delete(unneeded, s.worker)
		case p.snapshot.Available() != nil: // its proofs are unknown, so its budget lasts as long as the timer
			delete(unneeded, s.worker)
		}
	}
	for _, budget := range unneeded {
		batch.Go(func() error { return client.IgnoreNotFound(p.Delete(ctx, budget)) })
	}
	return cmp.Or(problem, batch.Wait())
}

// setBudget creates the server's budget, or passes the existing budget to the timer of its current gap.
func (s *server) setBudget(
	ctx context.Context, batch *cluster.Batch, base *corev1.Pod, existing *policyv1.PodDisruptionBudget,
) error {
	timer, err := s.timer(ctx, base, s.dueUntil.Time)
	if err != nil {
		return client.IgnoreAlreadyExists(err) // the cache has the timer in the next pass
	}
	owners := []metav1.OwnerReference{
		{APIVersion: "batch/v1", Kind: "Job", Name: timer.Name, UID: timer.UID, Controller: new(true)},
	}
	if existing == nil {
		batch.Go(func() error { return client.IgnoreAlreadyExists(s.Create(ctx, s.newBudget(base, owners))) })
	} else if !metav1.IsControlledBy(existing, timer) {
		changed := existing.DeepCopy()
		changed.OwnerReferences = owners
		batch.Go(func() error { return client.IgnoreNotFound(s.Patch(ctx, changed, client.MergeFrom(existing))) })
	}
	return nil
}

// newBudget returns a budget that also protects a pod that is not ready, because a worker proves on without the node.
func (s *server) newBudget(base *corev1.Pod, owners []metav1.OwnerReference) *policyv1.PodDisruptionBudget {
	worker := labels.Set{api.LabelStorageWorker: s.worker, api.LabelRole: roleStorage}
	return &policyv1.PodDisruptionBudget{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: s.WorkerNamespace, Name: s.pod.Name, Labels: labels.Merge(base.Labels, worker),
			OwnerReferences: owners,
		},
		Spec: policyv1.PodDisruptionBudgetSpec{
			Selector:                   &metav1.LabelSelector{MatchLabels: worker},
			MinAvailable:               new(intstr.FromInt32(1)),
			UnhealthyPodEvictionPolicy: new(policyv1.IfHealthyBudget),
		},
	}
}

// timer returns a Job that Kubernetes deletes at a time, with all that the Job owns. A budget has no expiry of its own.
// The Job never has a pod: it fails at its deadline, and has no time to live after that.
func (p *storagePass) timer(ctx context.Context, base *corev1.Pod, expires time.Time) (*batchv1.Job, error) {
	name := fmt.Sprintf("cycle-gap-%d", expires.Unix())
	job := new(batchv1.Job)
	if err := p.Get(ctx, p.WorkerKey(name), job); !apierrors.IsNotFound(err) {
		return job, err
	}
	unused := oneShotPod(base, name, roleTimer, "smeshery", "version")
	job.ObjectMeta = unused.ObjectMeta
	job.Spec = batchv1.JobSpec{
		Parallelism:             new(int32(0)),
		Completions:             new(int32(1)),
		ActiveDeadlineSeconds:   new(1 + int64(expires.Sub(p.now).Seconds())),
		TTLSecondsAfterFinished: new(int32(0)),
		Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: unused.Labels}, Spec: unused.Spec,
		},
	}
	return job, p.Create(ctx, job)
}
