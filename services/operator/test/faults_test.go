//go:build kubernetes

package test

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/certtest"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

// Each fault is a condition, and ends without a restart of activation or the operator.
func TestFaults(t *testing.T) {
	w, ca, pool := newWorld(t), certtest.New(t), newPool()
	t.Setenv("SSL_CERT_FILE", ca.File)
	oldCert, oldKey := ca.IssueUntil(t, time.Now().Add(-time.Hour))
	newCert, newKey := ca.Issue(t)
	standby, metrics := w.startStandby(), porttest.Reserve(w.t)
	w.configure(time.Now(), "")
	w.startServices("activation", "keys")
	w.awaitRows(1, "activation.members")
	gateway := w.startGateway("gateway")
	w.startOperator("300ms", "--check-certificate", w.dir+"/tls/tls.crt", "--metrics-listener", metrics)
	w.create(kubernetesNode("m", 64, 0))
	w.create(pool)

	t.Log("the node's certificate")
	w.awaitReason(pool, "InvalidCertificate")
	w.setCertificate(oldCert)
	require.Contains(t, w.awaitReason(pool, "CertificateExpired"), "Secret tls")
	w.awaitMetric(metrics, `smeshery_operator_resources{kind="WorkerPool",reason="CertificateExpired"} 1`)
	w.setCertificate(newCert)
	first := w.awaitHealed("first")

	t.Log("the API gateway")
	gateway.stop()
	require.Contains(t, w.awaitReason(pool, "NodeUnavailable"), "watch the node")
	w.startGateway("gateway")
	w.awaitReason(pool, api.Ready)

	t.Log("NATS")
	w.natsServer.stop()
	require.Contains(t, w.awaitReason(pool, "NodeUnavailable"), "NATS is unavailable")
	w.nats.Configure(t, "tls { cert_file: %q, key_file: %q }", oldCert, oldKey)
	expired := w.start(bin+"smeshery", "run", "nats-server", w.nats.File)
	w.await(pool, func() bool { return strings.Contains(pool.Status.Conditions[0].Message, "certificate has expired") })
	expired.stop()
	w.nats.Configure(t, "tls { cert_file: %q, key_file: %q }", newCert, newKey)
	w.start(bin+"smeshery", "run", "nats-server", w.nats.File)
	w.awaitHealed("second")

	t.Log("failover")
	atOnce, cancel := context.WithCancel(t.Context())
	cancel()
	w.postgres.Stop(atOnce)
	require.Contains(t, w.awaitReason(pool, "NodeUnavailable"), "Postgres is unavailable")
	w.db = storetest.Open(t, standby.URL(standby.Database()), "")
	storetest.Promote(t, standby)
	w.awaitHealed("third")
	w.awaitRows(1, held, first.Status.ID)
	require.Equal(t, 1, w.count(active, first.Status.ID))
	w.awaitMetric(metrics, `smeshery_operator_resources{kind="Identity",reason="Ready"} 3`)

	t.Log("deletions")
	testDeletions(w)
}

// awaitHealed returns a new identity when the node may sign for it.
func (w *world) awaitHealed(name string) *api.Identity {
	w.t.Helper()
	i := newIdentity(name)
	w.create(i)
	w.awaitReason(newPool(), api.Ready)
	w.awaitReason(i, api.Ready)
	w.awaitRows(1, held, i.Status.ID)
	return i
}

// startStandby starts a synchronous one, and adds it to the URL for services.
func (w *world) startStandby() *postgres.Server {
	t, standby := w.t, storetest.Standby(w.t, w.postgres, "standby")
	for _, sql := range []string{"ALTER SYSTEM SET synchronous_standby_names = '*'", "SELECT pg_reload_conf()"} {
		_, err := w.db.Exec(t.Context(), sql)
		require.NoError(t, err)
	}
	w.awaitRows(1, "pg_stat_replication WHERE sync_state = 'sync'")
	both := url.Values{
		"host": {w.postgres.SocketDir() + "," + standby.SocketDir()}, "target_session_attrs": {"primary"},
	}
	w.database = "postgres:///" + standby.Database() + "?" + both.Encode()
	return standby
}

// setCertificate does what the kubelet does when the Secret changes.
func (w *world) setCertificate(file string) {
	require.NoError(w.t, os.MkdirAll(w.dir+"/tls", 0o700))
	require.NoError(w.t, os.Symlink(file, w.dir+"/tls/next"))
	require.NoError(w.t, os.Rename(w.dir+"/tls/next", w.dir+"/tls/tls.crt"))
}

func (w *world) awaitMetric(address, line string) {
	w.t.Helper()
	require.EventuallyWithT(w.t, func(c *assert.CollectT) {
		reply, err := http.Get("http://" + address + "/metrics")
		require.NoError(c, err)
		defer reply.Body.Close()
		text, err := io.ReadAll(reply.Body)
		require.NoError(c, err)
		require.Contains(c, string(text), line+"\n")
	}, patience, tick)
}
