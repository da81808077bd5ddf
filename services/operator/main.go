// Command smeshery-operator runs the identities of one node as resources of Kubernetes.
// docs/design/kubernetes.md has its design.
package main

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"time"

	"github.com/go-logr/logr"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/cluster"
	"github.com/smeshery/smeshery/services/operator/internal/identity"
	"github.com/smeshery/smeshery/services/operator/internal/identityset"
	"github.com/smeshery/smeshery/services/operator/internal/node"
	"github.com/smeshery/smeshery/services/operator/internal/workers"
)

// headStart lets a standby acquire the released lease before this replica has restarted.
const headStart = 10 * time.Second

func main() {
	stderr := telemetry.NewOutput(os.Stderr)
	log := telemetry.ForService(telemetry.NewLogger(stderr, telemetry.DefaultLogConfig()), "operator")
	ctrl.SetLogger(logr.FromSlogHandler(log.Handler()))
	klog.SetSlogLogger(log)
	cfg, err := parseFlags()
	if err == nil {
		err = run(ctrl.SetupSignalHandler(), cfg)
	}
	stderr.Flush()
	if err != nil {
		fmt.Fprintln(os.Stderr, "smeshery-operator:", err)
		os.Exit(1)
	}
}

func run(ctx context.Context, cfg *config) error {
	n := &cfg.node
	m, err := newManager(cfg, func(r *http.Request) error { return n.Ping(r.Context()) })
	if err != nil {
		return fmt.Errorf("connect to Kubernetes: %w", err)
	}
	c := &cluster.Client{
		Client: m.GetClient(), Events: m.GetEventRecorder("smeshery-operator"),
		Namespace: cfg.namespace, KeyNamespace: cfg.keyNamespace, Release: api.Release(cfg.release),
		WorkerNamespace: cfg.workerNamespace, NamePrefix: cfg.namePrefix,
	}
	err = errors.Join(
		identity.Register(m, c, n, keyfile.TransferSecret(cfg.transferSecret)),
		identityset.Register(m, c, n),
		workers.Register(m, c, n, cfg.certificates),
		m.Add(cluster.Metrics{Client: c}),
		m.Add(manager.RunnableFunc(func(ctx context.Context) error { return node.RequireContact(ctx, n.Ping) })),
	)
	if err != nil {
		return err
	}
	err = m.Start(ctx)
	if errors.Is(err, node.ErrCutOff) {
		_ = actor.Sleep(ctx, headStart) // the process ends in any case
	}
	return err
}

func newManager(cfg *config, ready healthz.Checker) (ctrl.Manager, error) {
	rest, err := ctrl.GetConfig()
	if err != nil {
		return nil, err
	}
	pods, err := labels.Parse(api.LabelRole + ",app.kubernetes.io/instance=" + cfg.release)
	if err != nil {
		return nil, err
	}
	keys, err := labels.Parse(api.LabelIdentity)
	if err != nil {
		return nil, err
	}
	ofWorkers := map[string]cache.Config{cfg.workerNamespace: {}}
	api.AddToScheme(scheme.Scheme)
	return ctrl.NewManager(rest, ctrl.Options{
		LeaderElection: true, LeaderElectionID: cfg.namePrefix + "-operator",
		LeaderElectionNamespace: cfg.namespace, LeaderElectionReleaseOnCancel: true,
		Cache: cache.Options{
			DefaultNamespaces: map[string]cache.Config{cfg.namespace: {}}, DefaultTransform: cluster.Trim,
			ByObject: map[client.Object]cache.ByObject{
				&corev1.Pod{}:                   {Namespaces: maps.Clone(ofWorkers), Label: pods},
				&corev1.PodTemplate{}:           {Namespaces: maps.Clone(ofWorkers)},
				&corev1.PersistentVolumeClaim{}: {Namespaces: maps.Clone(ofWorkers)},
				&policyv1.PodDisruptionBudget{}: {Namespaces: maps.Clone(ofWorkers)},
				&batchv1.Job{}:                  {Namespaces: maps.Clone(ofWorkers)},

				&corev1.Secret{}: {Label: keys, Namespaces: map[string]cache.Config{cfg.keyNamespace: {}}},
			},
		},
		// Keys are read only for a key transfer, and tokens only for a pod that has not joined.
		Client: client.Options{Cache: &client.CacheOptions{DisableFor: []client.Object{&corev1.Secret{}}}},
		Metrics: server.Options{BindAddress: cfg.listener, ExtraHandlers: map[string]http.Handler{
			"/healthz": healthz.CheckHandler{Checker: healthz.Ping}, "/readyz": healthz.CheckHandler{Checker: ready},
		}},
	})
}
