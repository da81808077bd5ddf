package test

import (
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// A network with one process per service recovers after SIGKILL of each of them, including
// nats-server and Postgres.
func TestSplit_RecoversAfterKillOfEachProcess(t *testing.T) {
	s := startSplit(t, []string{"local.key", "b.key", "c.key", "d.key"})
	s.reach(quickFirst + 2)
	for _, name := range append(slices.Clone(processes), "nats-server", "postgres") {
		pid := s.process(name)
		require.NoError(t, syscall.Kill(pid, syscall.SIGKILL))
		require.Eventually(t, func() bool { now := s.find(name); return now != 0 && now != pid }, 30*time.Second,
			20*time.Millisecond, name)
	}
	s.answering()
	killed := s.status()
	s.heal()
	require.Zero(t, s.malicious())
	for epoch := uint32(1); epoch < s.status().Current/quickPerEpoch; epoch++ {
		require.Len(t, s.smeshersIn(epoch), 4, "epoch %d", epoch)
	}
	t.Logf("killed in layer %d, healthy in layer %d", killed.Current, s.status().Current)
}

// answering waits until the API is available.
func (s *standalone) answering() {
	s.t.Helper()
	require.Eventually(s.t, func() bool {
		select {
		case <-s.drained:
			s.t.Fatalf("it ended:\n%s", s.out.String())
		default:
		}
		resp, err := http.Post("http://"+s.api+"/spacemesh.v2alpha1.NodeService/Status",
			"application/json", strings.NewReader("{}"))
		if err != nil {
			return false
		}
		defer resp.Body.Close()
		return resp.StatusCode == http.StatusOK
	}, time.Minute, 50*time.Millisecond)
}
