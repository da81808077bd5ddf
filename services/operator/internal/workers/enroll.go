package workers

import (
	"cmp"
	"context"
	"maps"
	"time"

	"google.golang.org/grpc/status"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
)

const (
	// tokenName is the name of the volume with a pod's token, and of the entry in its Secret.
	tokenName = "token"
	// issued is an annotation of that Secret, with the time of the token.
	issued = "smeshery.io/issued"

	// enrollTimeout bounds the invitations of one pass, so that a slow node does not delay the budgets of the next.
	enrollTimeout = 10 * time.Second
	// A pod that stays unready gets new tokens, with a backoff between these limits. The kubelet needs up to 90 s to
	// deliver a token.
	minTokenAge = 3 * time.Minute
	maxTokenAge = time.Hour
)

var workerRoles = map[string]pb.WorkerRole{
	roleStorage: pb.WorkerRole_WORKER_ROLE_STORAGE,
	roleGPU:     pb.WorkerRole_WORKER_ROLE_GPU,
	roleK2Pow:   pb.WorkerRole_WORKER_ROLE_K2POW,
}

// tokenVolume returns nil for a pod that is no worker.
func tokenVolume(pod *corev1.Pod) *corev1.SecretVolumeSource {
	for _, volume := range pod.Spec.Volumes {
		if volume.Name == tokenName {
			return volume.Secret
		}
	}
	return nil
}

// invitationOf returns the name and the role that a scheduled worker gets in its certificate.
func invitationOf(pod *corev1.Pod) *pb.InviteWorkerRequest {
	return &pb.InviteWorkerRequest{
		Name: cmp.Or(pod.Labels[api.LabelStorageWorker], pod.Spec.NodeName),
		Role: workerRoles[pod.Labels[api.LabelRole]],
	}
}

// enroll gives a token to each kept worker that needs one. It waits until a pod is scheduled, because only then its
// server is known, and because a token would expire while a server is cordoned. The kubelet waits for the Secret.
func (p *pass) enroll(ctx context.Context) error {
	if err := p.snapshot.Available(); err != nil {
		return cluster.Unavailable(err)
	}
	if p.snapshot.Workers == nil {
		return cluster.Progress("Starting", "the node has not listed its workers yet")
	}
	ctx, cancel := context.WithTimeout(ctx, enrollTimeout)
	defer cancel()
	var batch cluster.Batch
	for _, pod := range p.kept {
		isScheduledWorker := active(pod) && pod.Spec.NodeName != "" && tokenVolume(pod) != nil
		hasJoined := ready(pod) && p.isEnrolled(pod)
		if isScheduledWorker && !hasJoined {
			batch.Go(func() error { return p.provideToken(ctx, pod) })
		}
	}
	return batch.Wait()
}

func (p *pass) isEnrolled(pod *corev1.Pod) bool {
	worker := invitationOf(pod)
	return p.snapshot.IsEnrolled(worker.Name, worker.Role)
}

func (p *pass) provideToken(ctx context.Context, pod *corev1.Pod) error {
	secret := new(corev1.Secret)
	err := p.Get(ctx, p.WorkerKey(tokenVolume(pod).SecretName), secret)
	if apierrors.IsNotFound(err) {
		return p.createToken(ctx, pod)
	}
	if err != nil || !p.needsNewToken(pod, secret) {
		return err
	}
	if err := p.invite(ctx, pod, secret); err != nil {
		return err
	}
	return p.Update(ctx, secret)
}

// createToken begins with a dry run. Otherwise a quota that refuses the Secret would fill the node's audit.
func (p *pass) createToken(ctx context.Context, pod *corev1.Pod) error {
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{
		Namespace: pod.Namespace, Name: tokenVolume(pod).SecretName, Labels: maps.Clone(pod.Labels),
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: pod.Name, UID: pod.UID}},
	}}
	if err := p.Create(ctx, secret.DeepCopy(), client.DryRunAll); err != nil {
		return err
	}
	if err := p.invite(ctx, pod, secret); err != nil {
		return err
	}
	return p.Create(ctx, secret)
}

// needsNewToken reports whether the node has forgotten a pod, or may refuse its key. Both happen after a restore.
func (p *pass) needsNewToken(pod *corev1.Pod, secret *corev1.Secret) bool {
	issuedAt, _ := time.Parse(time.RFC3339, secret.Annotations[issued]) // a token without a time is old
	age := p.now.Sub(issuedAt)
	if !p.isEnrolled(pod) {
		return age > minTokenAge
	}
	unready := p.now.Sub(condition(pod, corev1.PodReady).LastTransitionTime.Time)
	backoff := min(max(unready/2, minTokenAge), maxTokenAge)
	return p.staysUnready(pod) && age > backoff
}

// invite writes a new token for a pod into secret.
func (p *pass) invite(ctx context.Context, pod *corev1.Pod, secret *corev1.Secret) error {
	reply, err := p.snapshot.Actions.InviteWorker(ctx, invitationOf(pod))
	if err != nil {
		return cluster.Problem("EnrollmentFailed", "pod %s cannot get a token: %s",
			pod.Name, status.Convert(err).Message())
	}
	metav1.SetMetaDataAnnotation(&secret.ObjectMeta, issued, p.now.UTC().Format(time.RFC3339))
	secret.Data = map[string][]byte{tokenName: []byte(reply.Token)}
	return nil
}
