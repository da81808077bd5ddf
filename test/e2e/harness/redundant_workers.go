package harness

import (
	"bytes"
	"crypto/rand"
	"net"
	"os"
	"strings"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/atomicfile"
)

var activations = []string{"activation-1", "activation-2"}

func (r *Redundant) secretFile(activation string) string { return r.dirOf(activation) + ".secret" }

func (r *Redundant) tokenFile(worker string) string { return r.dirOf(worker) + ".token" }

func (r *Redundant) workerListener(activation, host string) string {
	_, port, _ := net.SplitHostPort(r.replicas[activation].workers) // it was reserved
	return net.JoinHostPort(host, port)
}

// WorkerListeners returns the address for workers of each replica of activation.
func (r *Redundant) WorkerListeners() []string { return r.workerListenersFor(testClient) }

// workerListenersFor uses the hosts of the NATS servers, so that CutFromNATS cuts a worker from its node.
func (r *Redundant) workerListenersFor(client int) (addresses []string) {
	for i, name := range activations {
		addresses = append(addresses, r.workerListener(name, r.address(client, i+1)))
	}
	return addresses
}

// prepareWorkers creates the workers' disk, and the secret from which both replicas derive their CA.
func (r *Redundant) prepareWorkers() {
	require.NoError(r.t, os.Mkdir(r.dirOf("post"), 0o700))
	secret := []byte(rand.Text() + rand.Text())
	for _, name := range activations {
		require.NoError(r.t, atomicfile.Replace(r.secretFile(name), secret, 0o600))
	}
}

// runWorker starts a storage worker, which waits for inviteWorker.
func (r *Redundant) runWorker(name string) {
	p := r.replicas[name]
	r.run(name, "run", "storage-worker", strings.Join(r.workerListenersFor(p.client), ","),
		"--token-file", r.tokenFile(name), "--data-dir", r.dirOf(name), "--name", name,
		"--disk", r.dirOf("post"), "--allow-system-disk",
		"--copy-listener", "127.0.0.1:0", "--metrics-listener", p.metrics)
}

func (r *Redundant) inviteWorker(name string) {
	var command []byte
	require.EventuallyWithT(r.t, func(t *assert.CollectT) { // the gateway may still be starting
		var err error
		command, err = Command(r.t, "worker", "invite", name, "--data-dir", r.dirOf("api-gateway-1")).Output()
		assert.NoError(t, err)
	}, time.Minute, 200*time.Millisecond)
	_, token, _ := bytes.Cut(command, []byte("--token "))
	require.NoError(r.t, atomicfile.Replace(r.tokenFile(name), token, 0o600))
}
