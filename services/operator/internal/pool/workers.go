package pool

import (
	"cmp"
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/node"
	"github.com/smeshery/smeshery/services/operator/internal/plan"
)

// selectedNode is the scheduler's annotation of a claim that waited for its first consumer.
const selectedNode = "volume.kubernetes.io/selected-node"

func (p *pass) startWorkers(ctx context.Context) error {
	var all api.IdentityList
	if err := p.List(ctx, &all, client.UnsafeDisableDeepCopy); err != nil {
		return err
	}
	bases := map[bool]*corev1.Pod{true: p.initializer(), false: p.prover()}
	identities := make(map[string]*api.Identity)
	var jobs []plan.Job
	for n := range all.Items {
		i := &all.Items[n]
		if i.Spec.Release != p.Release || i.Spec.Pool != p.pool.Name {
			continue
		}
		if job, ok := p.jobOf(i); ok && p.locate(ctx, i, &job) {
			job.Worker = p.retain(p.unneeded[i.Worker()], bases[job.Initialize], &job)
			p.count(&job)
			jobs, identities[i.Name] = append(jobs, job), i
		}
	}
	for _, job := range plan.Start(p.now, jobs) {
		p.create(ctx, func() *corev1.Pod { return p.worker(bases[job.Initialize], identities[job.Identity], &job) })
	}
	return nil
}

// jobOf returns the work for which an identity needs its volume now, or within the warm-up.
func (p *pass) jobOf(i *api.Identity) (plan.Job, bool) {
	row := p.snapshot.Identities[i.Status.ID]
	job := plan.Job{Identity: i.Name, Takes: row.LongestProof, Blocked: row.Task == "" || row.DataError != ""}
	switch {
	case row.Signing.Stopped():
		return job, false
	case row.DataError != "", row.State == node.StateWaitData && row.Task == "":
		return job, true // only a worker can find the data
	case row.Task == node.PostInit:
		job.Initialize = true
	case !row.GapOpens.IsZero():
		opens := row.GapOpens
		if s := &p.pool.Status; s.NextGap == nil || opens.Before(s.NextGap.Time) {
			s.NextGap = new(metav1.Unix(opens.Unix(), 0))
		}
		if opens.Sub(p.now) <= time.Duration(p.pool.Spec.WarmUpSeconds)*time.Second {
			job.Opens, job.Closes = opens, row.GapCloses
			return job, !job.Stale(p.now)
		}
	}
	return job, row.Task != ""
}

// locate adds where the volume is; false if it cannot be mounted, which the identity reports.
func (p *pass) locate(ctx context.Context, i *api.Identity, job *plan.Job) bool {
	var claim corev1.PersistentVolumeClaim
	err := p.Get(ctx, p.Key(i.Claim()), &claim, client.UnsafeDisableDeepCopy)
	if !slices.Contains(claim.Spec.AccessModes, corev1.ReadWriteMany) {
		job.KubernetesNode = cmp.Or(claim.Annotations[selectedNode], i.Status.KubernetesNode)
	}
	if class := claim.Spec.StorageClassName; class != nil {
		job.StorageClass = *class
	}
	return err == nil && claim.DeletionTimestamp == nil && claim.Status.Phase != corev1.ClaimLost
}

// retain marks a job's pod as needed, unless it must be replaced, and returns its state.
func (p *pass) retain(pod, base *corev1.Pod, job *plan.Job) plan.Worker {
	if pod == nil {
		return plan.None
	}
	urgent := !job.GivesWay()
	// A proof is not interrupted for an upgrade, and does not wait with a low priority.
	proving := urgent && pod.Labels[api.LabelRole] == roleProve && pod.Status.Phase == corev1.PodRunning &&
		cluster.Failing(pod) == ""
	current := pod.Annotations[revision] == base.Annotations[revision] && !(urgent && cluster.LowPriority(pod))
	if (proving || current) && !ended(pod) {
		delete(p.unneeded, pod.Name)
	}
	if pod.Spec.NodeName == "" {
		return plan.Unscheduled
	}
	return plan.Scheduled
}

func ended(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
}

func (p *pass) count(job *plan.Job) {
	switch s := &p.pool.Status; {
	case job.Worker != plan.Scheduled:
		s.Queued++
	case job.Initialize:
		s.Initializing++
	default:
		s.Proving++
	}
}
