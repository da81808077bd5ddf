//go:build kubernetes

package test

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/go-logr/logr"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/natstest"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/network"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

const (
	namespace       = "farm"
	release         = "node"
	keyNamespace    = namespace + "-" + release + "-keys"
	workerNamespace = namespace + "-" + release + "-workers"
	bin             = "../../../bin/"
	chart           = "../../../deploy/helm/smeshery"
)

// world is a control plane with the chart installed, and the servers of a node.
type world struct {
	client.Client
	t   testing.TB
	env *envtest.Environment
	// db is the superuser's; database is the URL for services.
	db         *store.DB
	postgres   *postgres.Server
	nats       *natstest.Server
	natsServer *process

	dir, database, kubeconfig, config string
	// api is the address of the private API, and listener the address for workers.
	api, listener string
	// leader is the operator of startNetwork.
	leader *process
	// gpuWorker is the address of the only GPU worker, in place of the chart's Service. gpuAdmin has its probes.
	gpuWorker, gpuAdmin string
	// parameters are further sections of the network's file.
	parameters string
	// metrics is the address of the leader's metrics.
	metrics string
}

func named(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: namespace, Name: name} }

// inKeys is named for the Secrets of identities.
func inKeys(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: keyNamespace, Name: name}
}

// inWorkers is named for pods and claims.
func inWorkers(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: workerNamespace, Name: name}
}

func key(name string) client.ObjectKey { return client.ObjectKey{Namespace: namespace, Name: name} }

// newCluster returns a world with only the API server and the chart.
func newCluster(t testing.TB) *world {
	w := &world{t: t, dir: t.TempDir()}
	w.startControlPlane()
	w.create(&corev1.Namespace{
		ObjectMeta: metav1.ObjectMeta{
			Name: namespace, Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"},
		},
	})
	w.create(&storagev1.StorageClass{
		ObjectMeta: metav1.ObjectMeta{
			Name: "local", Annotations: map[string]string{"storageclass.kubernetes.io/is-default-class": "true"},
		},
		Provisioner: "example.com/local", VolumeBindingMode: new(storagev1.VolumeBindingWaitForFirstConsumer),
	})
	w.run("helm", "install", release, chart, "--kubeconfig", w.kubeconfig, "--namespace", namespace,
		"--values", chart+"/examples/standalone.yaml",
		"--set", "mode=split,operator.enabled=true,config.genesis.genesis-time=2026-01-01T00:00:00Z",
		"--set", "operator.hostDirectories={"+w.diskRoot()+"},operator.seLinuxTypes={container_device_t}",
		"--set", "config.main.poet-servers[0].address=http://poet.invalid") // startNetwork runs the real one
	return w
}

// diskRoot is the directory that a StoragePool may name.
func (w *world) diskRoot() string { return w.dir + "/mnt" }

func newWorld(t testing.TB) *world {
	w := newCluster(t)
	w.listener = porttest.Reserve(w.t)
	w.gpuWorker, w.gpuAdmin, w.metrics = porttest.Reserve(w.t), porttest.Reserve(w.t), porttest.Reserve(w.t)
	w.api = strings.Replace(porttest.Reserve(w.t), "127.0.0.1", "localhost", 1)
	for name, content := range w.secret(credentials).Data {
		w.file(name, content)
	}

	w.postgres = storetest.Server(t, t.TempDir(), nil) // with durable commits, for measurements
	owner := w.postgres.URL(w.postgres.Database())
	w.run(bin+"smeshery", "node", "migrate", "--database", owner)
	w.db, w.database = storetest.Open(t, owner, ""), storetest.Services(t, owner)
	w.nats = natstest.New(t, t.TempDir())
	w.natsServer = w.start(bin+"smeshery", "run", "nats-server", w.nats.File)
	w.run(bin+"smeshery", "node", "wait", strings.Replace(w.nats.URL, "nats:", "tcp:", 1))
	t.Cleanup(w.describeFailure)
	w.startScheduler()
	return w
}

// describeFailure logs what a worker depends on.
func (w *world) describeFailure() {
	if !w.t.Failed() {
		return
	}
	ctx := context.Background()
	for _, list := range []client.ObjectList{
		new(api.WorkerPoolList), new(api.StoragePoolList), new(corev1.PodList),
	} {
		err := w.List(ctx, list, client.Limit(5))
		text, _ := json.Marshal(list)
		w.t.Logf("%T: %s %v", list, text, err)
	}
}

func (w *world) startControlPlane() {
	ctrl.SetLogger(logr.Discard())
	api.AddToScheme(scheme.Scheme)
	for variable, program := range map[string]string{
		"TEST_ASSET_ETCD": "etcd", "TEST_ASSET_KUBE_APISERVER": "kube-apiserver",
	} {
		path, err := exec.LookPath(program)
		require.NoError(w.t, err, "make e2e SUITE=operator installs it")
		w.t.Setenv(variable, path)
	}
	w.env = &envtest.Environment{ControlPlaneStartTimeout: 3 * time.Minute, ControlPlaneStopTimeout: 2 * time.Minute}
	// No controller would remove the taint of new Kubernetes nodes.
	w.env.ControlPlane.GetAPIServer().Configure().Append("disable-admission-plugins", "TaintNodesByCondition").
		Set("bind-address", "127.0.0.1")
	cfg, err := w.env.Start()
	require.NoError(w.t, err)
	w.t.Cleanup(func() { require.NoError(w.t, w.env.Stop()) })
	w.Client, err = client.New(cfg, client.Options{})
	require.NoError(w.t, err)
	w.kubeconfig = w.file("admin", w.env.KubeConfig)
}

// startScheduler returns when it has processed a pod. On a busy machine, one that was started together
// with the API server sometimes never did.
func (w *world) startScheduler() {
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: metav1.NamespaceDefault, Name: "first"},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "none", Image: "none"}}},
	}
	w.start("kube-scheduler", "--kubeconfig", w.kubeconfig, "--leader-elect=false", "--secure-port=0", "-v=1")
	w.create(pod)
	w.await(pod, func() bool { return len(pod.Status.Conditions) > 0 })
	w.remove(pod)
}

const networkFile = "genesis-of-network.json"

// configure writes the settings of a standalone network; more are further sections.
func (w *world) configure(genesis time.Time, more string) {
	w.file(networkFile, fmt.Appendf(nil, `{%s "genesis": {"genesis-time": %q}}`,
		w.parameters, genesis.UTC().Format(time.RFC3339)))
	w.config = w.file("config.json", fmt.Appendf(nil, `{"preset": "standalone", %s
		"smeshing": {"smeshing-coinbase": "standalone1qqqqqqp3qqqqqqqqqqqqqqqqqqqqqqqqqqqqqqqvqtwcg"},
		"smeshery": {"database": %q, "nats": %q, "nats-credentials": %q, "metrics-listener": "127.0.0.1:0",
			"key-transfer-secret-file": %q}}`,
		more, w.database, w.nats.URL, w.nats.Credentials, w.dir+"/key-transfer"))
}

// startServices starts a process of the node with a data directory of that name.
func (w *world) startServices(targets, dir string, flags ...string) *process {
	return w.start(bin+"smeshery", append([]string{
		"run", "--network", filepath.Join(w.dir, networkFile), "--config", w.config,
		"--target", targets, "--data-dir", filepath.Join(w.dir, dir),
	}, flags...)...)
}

// startGateway serves only the private API, with the certificates that the chart has generated.
func (w *world) startGateway(dir string) *process {
	return w.startServices("api-gateway", dir, "--grpc-public-listener=", "--console-listener=",
		"--grpc-private-listener", w.api, "--private-api-auth=mtls", "--private-api-ca-cert", w.dir+"/api-ca.crt",
		"--grpc-tls-cert", w.dir+"/api.crt", "--grpc-tls-key", w.dir+"/api.key")
}

// startNetwork starts all services but post-workers, with a PoET, and the operator.
func (w *world) startNetwork(activationFlags ...string) network.Genesis {
	poet, genesis := porttest.Reserve(w.t), network.Standalone().Genesis
	genesis.Time = time.Now().UTC().Truncate(time.Second)
	w.configure(genesis.Time, fmt.Sprintf(`"main": {"poet-servers": [{"address": "http://%s"}]},`, poet))
	w.startServices("activation", "keys", append(activationFlags, "--worker-listener", w.listener)...)
	w.awaitRows(1, "activation.members")
	w.startServices("consensus,state,gossip,poet", "others", "--poet-listener", poet)
	w.startGateway("gateway")
	w.leader = w.startOperator("300ms", "--metrics-listener", w.metrics)
	w.startKubelet()
	return genesis
}

// command runs a command that a person would give to the node.
func (w *world) command(args ...string) {
	w.run(bin+"smeshery", append(args, "--data-dir", w.dir+"/gateway")...)
}

func (w *world) operatorUser() *envtest.AuthenticatedUser {
	user, err := w.env.AddUser(envtest.User{
		Name: "system:serviceaccount:" + namespace + ":" + release + "-operator",
	}, nil)
	require.NoError(w.t, err)
	return user
}

// startOperator uses the arguments of its Deployment, except for addresses and files.
func (w *world) startOperator(interval string, flags ...string) *process {
	var d appsv1.Deployment
	require.NoError(w.t, w.Get(w.t.Context(), key(release+"-operator"), &d))
	kubeconfig, err := w.operatorUser().KubeConfig()
	require.NoError(w.t, err)
	args := d.Spec.Template.Spec.Containers[0].Args
	args = append(args, "--kubeconfig", w.file("operator", kubeconfig),
		"--api", w.api, "--ca-cert", w.dir+"/api-ca.crt", "--cert", w.dir+"/operator.crt",
		"--key", w.dir+"/operator.key",
		"--key-transfer-secret-file", w.dir+"/key-transfer", "--metrics-listener=127.0.0.1:0", "--interval", interval)
	return w.start(bin+"smeshery-operator", append(args, flags...)...)
}

func (w *world) file(name string, content []byte) string {
	path := filepath.Join(w.dir, name)
	require.NoError(w.t, os.WriteFile(path, content, 0o600))
	return path
}

func (w *world) run(program string, args ...string) {
	out, err := exec.Command(program, args...).CombinedOutput()
	require.NoError(w.t, err, "%s", out)
}

type process struct {
	*exec.Cmd
	log    string
	exited <-chan struct{}
	stop   func()
}

// output returns the end of what the process has printed.
func (p *process) output() string {
	out, _ := os.ReadFile(p.log)
	return string(out[max(0, len(out)-1500):])
}

// start runs a program until the end of the test, which prints the end of its output if it fails.
func (w *world) start(program string, args ...string) *process {
	log, err := os.CreateTemp(w.dir, filepath.Base(program)+"-*.log")
	assert.NoError(w.t, err)
	ctx, cancel := context.WithCancel(context.Background())
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Stdout, cmd.Stderr, cmd.SysProcAttr = log, log, &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	cmd.Cancel, cmd.WaitDelay = func() error { return cmd.Process.Signal(syscall.SIGTERM) }, 30*time.Second
	assert.NoError(w.t, cmd.Start())
	exited := make(chan struct{})
	go func() { cmd.Wait(); log.Close(); close(exited) }()
	p := &process{cmd, log.Name(), exited, func() { cancel(); <-exited }}
	w.t.Cleanup(func() {
		out := p.output()
		p.stop()
		if w.t.Failed() {
			w.t.Logf("%s:\n%s", program, out)
		}
	})
	return p
}

func (w *world) create(o client.Object) { require.NoError(w.t, w.Create(w.t.Context(), o)) }

// count returns the number of rows of "SELECT FROM" with this continuation.
func (w *world) count(from string, args ...any) (n int) {
	assert.NoError(w.t, w.db.QueryRow(w.t.Context(), "SELECT count(*) FROM "+from, args...).Scan(&n))
	return n
}
