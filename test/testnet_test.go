package test

import (
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// nodeStatus is what `smeshery testnet` reports about a node, as far as tests need it.
type nodeStatus struct {
	Name    string `json:"name"`
	State   string `json:"state"`
	Peers   int    `json:"peers"`
	Applied uint32 `json:"applied"`
	Root    string `json:"root"`
}

// control runs a testnet and is a client of its control socket.
type control struct {
	t      *testing.T
	dir    string
	cmd    *exec.Cmd
	client http.Client
}

func (c *control) call(method, path string, out any) error {
	r, err := http.NewRequestWithContext(c.t.Context(), method, "http://testnet/"+path, http.NoBody)
	require.NoError(c.t, err)
	reply, err := c.client.Do(r)
	if err != nil {
		return err
	}
	defer reply.Body.Close()
	if reply.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(reply.Body)
		return errors.New(string(text))
	}
	if out == nil {
		return nil
	}
	return json.NewDecoder(reply.Body).Decode(out)
}

// unhurried are the parameters of a network with epochs of 24 seconds and few layers, for many nodes
// on a small machine.
var unhurried = map[string]any{
	"main":   map[string]any{"layer-duration": "6s", "layers-per-epoch": 4, "atx-grade-delay": "3s"},
	"poet":   quick["poet"],
	"hare3":  map[string]any{"preround-delay": "1500ms", "round-duration": "300ms"},
	"beacon": quick["beacon"],
}

// startTestnet runs a network of whole nodes, which are connected by libp2p.
func startTestnet(t *testing.T, nodes string, settings map[string]any, args ...string) *control {
	t.Helper()
	c := &control{t: t, dir: filepath.Join(dataDir(t), "net")}
	c.client.Transport = &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, "unix", filepath.Join(c.dir, "control.sock"))
	}}
	c.start(settings, append([]string{"--nodes", nodes}, args...)...)
	t.Cleanup(func() {
		c.stop()
		if t.Failed() {
			logs, _ := filepath.Glob(filepath.Join(c.dir, "node-*", "smeshery.log"))
			for _, path := range logs {
				log, _ := os.ReadFile(path)
				t.Logf("%s:\n%s", path, log[max(0, len(log)-5_000):])
			}
		}
	})
	return c
}

// start runs the network with settings for all nodes.
func (c *control) start(settings map[string]any, args ...string) {
	c.t.Helper()
	c.cmd = smeshery(c.t, append([]string{"testnet", "--config", configFile(c.t, settings), "--data-dir", c.dir},
		args...)...)
	c.cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	require.NoError(c.t, c.cmd.Start())
}

// stop stops all nodes in order.
func (c *control) stop() {
	c.t.Helper()
	if c.cmd.ProcessState != nil {
		return
	}
	require.NoError(c.t, c.cmd.Process.Signal(os.Interrupt))
	_ = c.cmd.Wait()
}

// agree waits until the named nodes have the same state root after a layer from first on in
// which coins were paid.
func (c *control) agree(first uint32, nodes ...string) uint32 {
	c.t.Helper()
	roots := make(map[uint32]map[string]string) // by layer and node
	var agreed uint32
	require.Eventually(c.t, func() bool {
		var all []nodeStatus
		if c.call(http.MethodGet, "status", &all) != nil {
			return false
		}
		for _, s := range all {
			if roots[s.Applied] == nil {
				roots[s.Applied] = make(map[string]string)
			}
			if s.State == "running" && s.Applied >= first {
				roots[s.Applied][s.Name] = s.Root
			}
		}
		for layer, by := range roots {
			same := len(by) > 0
			for _, node := range nodes {
				same = same && by[node] != "" && by[node] == by[nodes[0]]
			}
			if same {
				agreed = layer
				return true
			}
		}
		return false
	}, 4*time.Minute, 200*time.Millisecond)
	return agreed
}

// comparison is what `smeshery testnet compare` reports.
type comparison struct {
	Layers      uint32   `json:"layers"`
	Blocks      int      `json:"blocks"`
	ATXs        []uint32 `json:"atxs"`
	Differences []any    `json:"differences"`
}

// same waits until all nodes have the same history up to a layer from first on.
func (c *control) same(first uint32) (found comparison) {
	c.t.Helper()
	require.Eventually(c.t, func() bool {
		found = comparison{}
		return c.call(http.MethodGet, "compare", &found) == nil && found.Layers >= first && len(found.Differences) == 0
	}, 8*time.Minute, time.Second, "%+v", found)
	return found
}

// Six nodes have one history. A third of them separates for two epochs, one of them is killed meanwhile;
// the others go on. Then all have one history again, and a new node joins it.
func TestTestnet_SixNodes(t *testing.T) {
	const perEpoch, first = 4, 8
	c := startTestnet(t, "6", unhurried)
	before := c.same(first + 3*perEpoch)
	require.Equal(t, []uint32{6, 6, 6}, before.ATXs[1:4])
	require.GreaterOrEqual(t, before.Blocks, perEpoch)

	require.NoError(t, c.call(http.MethodPost, "partition?node=node-5&node=node-6", nil))
	alone := c.agree(before.Layers+perEpoch, "node-1", "node-2", "node-3", "node-4")
	require.NoError(t, c.call(http.MethodPost, "kill?node=node-6", nil))
	alone = c.agree(alone+perEpoch, "node-1", "node-2", "node-3", "node-4")
	require.NoError(t, c.call(http.MethodPost, "heal", nil))
	require.NoError(t, c.call(http.MethodPost, "start?node=node-6", nil))
	require.NoError(t, c.call(http.MethodPost, "add", nil))
	after := c.same(alone + perEpoch)
	require.Greater(t, after.Blocks, before.Blocks)

	refusal, _ := smeshery(t, "testnet", "--data-dir", c.dir).CombinedOutput()
	require.Contains(t, string(refusal), "already runs")
	outputOf(t, smeshery(t, "testnet", "stop", "--data-dir", c.dir))
	require.NoError(t, c.cmd.Wait())
}
