package rotation

import (
	"context"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/test/e2e/harness"
)

func TestRotation(t *testing.T) {
	needs.Suite(t)
	needs.Root(t)
	needs.Programs(t, "openssl")
	harness.Program(t)
	n := startNode(t)
	defer n.Stop() // before its databases
	conn := connect(t, n.api.clientOf(n.tlsListener))
	payer := spawnPayer(t, conn)
	n.awaitRewards(t)
	receiver := &receiver{t: t, conn: conn, layerOf: make(map[[32]byte]int)}
	defer background(t, receiver.follow)()
	stopPaying := background(t, payer.payUntil)
	defer stopPaying()
	finishBackup := n.beginBackup(t)

	n.step(t, "API certificates", n.rotateAPICertificates)
	n.step(t, "API token", n.rotateAPIToken)
	n.step(t, "console tokens", n.rotateConsoleTokens)
	n.step(t, "webhook", n.rotateWebhook)
	n.step(t, "CA and keys of workers", n.rotateWorkers)
	n.step(t, "Postgres passwords", n.rotatePasswords)
	n.step(t, "Postgres certificates", n.rotatePostgresCertificates)
	n.step(t, "NATS certificates", n.rotateNATSCertificates)
	n.step(t, "NATS keys as a layer begins", func(t *testing.T) { n.rotateNATSKeys(t, 0) })
	n.step(t, "NATS keys during hare", func(t *testing.T) { n.rotateNATSKeys(t, duringHare) })
	n.step(t, "NATS servers", n.replaceNATSServers)
	n.step(t, "backup", finishBackup)
	n.step(t, "Postgres servers", func(t *testing.T) { n.replacePostgresServers(t, receiver) })
	// This comes last, because it adds an identity, whose lease the check of a step does not expect.
	t.Run("secret of key transfers", n.rotateTransferSecret)
	stopPaying()

	last := n.currentLayer() + 1
	t.Run("payments", func(t *testing.T) {
		receiver.awaitFinal(t, len(payer.accepted), last)
		payer.checkResults(t)
		receiver.checkDeposits(t, payer.accepted)
	})
	t.Run("income", func(t *testing.T) { n.checkIncome(t, last) })
	t.Run("status", n.checkStatus)
}

// background runs a function until stop is called, which waits for it.
func background(t *testing.T, run func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { run(ctx) })
	return func() {
		cancel()
		running.Wait()
	}
}

// eventually repeats a check until it passes. Otherwise it ends the step with the last error.
func eventually(t *testing.T, timeout time.Duration, check func() error) {
	t.Helper()
	var err error
	harness.Within(timeout, poll, func() bool {
		err = check()
		return err == nil
	})
	require.NoError(t, err)
}

func await(t *testing.T, timeout time.Duration, what string, holds func() bool) {
	t.Helper()
	harness.Waiter{Test: t, Interval: poll, Timeout: timeout}.Await(what, holds)
}
