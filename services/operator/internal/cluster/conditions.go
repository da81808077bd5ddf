package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

// problemError is why a condition is false.
type problemError struct {
	reason, message string
	// warn is set unless the problem is expected to pass.
	warn bool
}

func (p *problemError) Error() string { return p.message }

// Problem returns an error with the reason of a condition. Its text should end with what to do.
func Problem(reason, format string, args ...any) error {
	return &problemError{reason, fmt.Sprintf(format, args...), true}
}

// Progress is Problem for a state that ends by itself; it causes no event.
func Progress(reason, format string, args ...any) error {
	return &problemError{reason, fmt.Sprintf(format, args...), false}
}

// Unavailable returns the problem of a node that failed with err; nil for nil.
func Unavailable(err error) error {
	if err == nil {
		return nil
	}
	return Problem("NodeUnavailable", "%v; check the API gateways, activation, Postgres and NATS", err)
}

// maxMessage is the most bytes of an event's note.
const maxMessage = 1024

// Explain returns the reason and the message that a condition has for an error.
func Explain(err error) (reason, message string) {
	reason = "RequestFailed"
	if problem, ok := errors.AsType[*problemError](err); ok {
		reason = problem.reason
	}
	message = err.Error()
	return reason, strings.ToValidUTF8(message[:min(len(message), maxMessage)], "")
}

// NeedsAction reports whether an error is not expected to pass by itself.
func NeedsAction(err error) bool {
	problem, ok := errors.AsType[*problemError](err)
	return !ok || problem.warn
}

// Set sets a condition, which is true without an error. It returns the condition if it has a new
// reason that people should be warned of.
func Set(o client.Object, conditions *[]metav1.Condition, kind string, err error) (warning *metav1.Condition) {
	next := metav1.Condition{Type: kind, ObservedGeneration: o.GetGeneration()}
	if err == nil {
		next.Status = metav1.ConditionTrue
		next.Reason = kind
		meta.SetStatusCondition(conditions, next)
		return nil
	}
	next.Status = metav1.ConditionFalse
	next.Reason, next.Message = Explain(err)

	old := meta.FindStatusCondition(*conditions, kind)
	isNewReason := old == nil || old.Reason != next.Reason
	meta.SetStatusCondition(conditions, next)
	if NeedsAction(err) && isNewReason {
		return &next
	}
	return nil
}

// Client is the API server, as the controllers of one release use it.
type Client struct {
	// It reads the namespace from a cache, except Secrets.
	client.Client
	Events    events.EventRecorder
	Namespace string
	// KeyNamespace has the identities' Secrets.
	KeyNamespace string
	// WorkerNamespace has the workers' pods, with their claims, tokens and disruption budgets.
	WorkerNamespace string
	Release         api.Release
	// NamePrefix begins the names of the chart's objects. By default it is the name of the release.
	NamePrefix string
}

// Key returns the object key of an object in the namespace.
func (c *Client) Key(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: c.Namespace, Name: name}
}

// WorkerKey returns the object key of an object in the namespace of the workers.
func (c *Client) WorkerKey(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: c.WorkerNamespace, Name: name}
}

// SecretKey returns the object key of an identity's Secret.
func (c *Client) SecretKey(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: c.KeyNamespace, Name: name}
}

// Save sets Ready in the conditions of o, and writes its status if it differs from old. With a
// problem the result is a retry: the longer it has lasted, the later.
func (c *Client) Save(
	ctx context.Context, old, o client.Object, conditions *[]metav1.Condition, problem error,
) (result reconcile.Result, err error) {
	warning := Set(o, conditions, api.Ready, problem)
	if problem != nil {
		lasted := time.Since(meta.FindStatusCondition(*conditions, api.Ready).LastTransitionTime.Time)
		result.RequeueAfter = min(max(lasted/4, time.Second), 2*time.Minute)
	}
	if equality.Semantic.DeepEqual(old, o) {
		return result, nil
	}
	switch err := c.Status().Update(ctx, o); {
	case apierrors.IsConflict(err): // the cache was behind
		return reconcile.Result{RequeueAfter: time.Second}, nil
	case err != nil:
		return reconcile.Result{}, client.IgnoreNotFound(err)
	case warning != nil:
		c.Events.Eventf(o, nil, corev1.EventTypeWarning, warning.Reason, "Reconcile", "%s", warning.Message)
	}
	return result, nil
}
