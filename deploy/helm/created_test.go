//go:build helm

package helm

import (
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/porttest"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

const program = "../../bin/smeshery"

// created is a network of `smeshery network create`, with the release that runs its services.
type created struct {
	*testing.T
	manifests
	dir string
}

func createNetwork(t *testing.T, mode string) created {
	dir := filepath.Join(t.TempDir(), "network")
	out, err := exec.Command(program, "network", "create", "--name=ours", "--out", dir, "--preset=fastnet",
		"--hrp=sm", "--release=n", "--bootnodes=2", "--certifier",
		"--poet=name=late,phase-shift=40s,cycle-gap=35s").CombinedOutput()
	require.NoError(t, err, "%s", out)
	flags := fmt.Sprintf("-f %[1]s/values.yaml -f %[1]s/values-services.yaml --set mode=%s", dir, mode)
	return created{t, render(t, "smeshery", flags), dir}
}

// serviceAddress matches a multiaddress, or a URL that NO_PROXY=.svc keeps away from a proxy.
var serviceAddress = regexp.MustCompile(`/(n-[a-z0-9-]+)(?:\.default\.svc:|/tcp/)(\d+)`)

func TestChart_ServesTheAddressesOfACreatedNetwork(t *testing.T) {
	for mode, node := range map[string]string{"single": "node", "split": "activation"} {
		c := createNetwork(t, mode)
		checkSettings(t, c.manifests)
		checkPods(t, c.manifests)
		checkPorts(t, c.manifests)
		// A node learns the certifier's address from a PoET.
		text := fmt.Sprint(c.settings(t, node), c.settings(t, "poet-main").at("smeshery"))
		found := make(map[string]bool)
		require.NotContains(t, text, "/dns4/", "a cluster may have only IPv6")
		for _, a := range serviceAddress.FindAllStringSubmatch(text, -1) {
			require.NotNil(t, c.manifests["Service/"+a[1]], a[0])
			require.Equal(t, a[2], fmt.Sprint(c.manifests["Service/"+a[1]].list("spec", "ports")[0]["port"]), a[0])
			found[a[1]] = true
		}
		for _, name := range append([]string{"bootstrap-api"}, networkServices...) {
			require.True(t, found["n-"+name], name)
		}
	}
}

// The program runs with the arguments, the configuration and the key that the chart gives to each pod.
func TestChart_RunsACreatedNetwork(t *testing.T) {
	c := createNetwork(t, "single")
	public := c.settings(t, "node")

	poet := c.start("poet-late")
	poet.await("/readyz", "poet: ready")
	poet.await("/metrics", "smeshery_poet_open_round")
	info, err := rest.ParseInfo([]byte(get("http://" + poet.clients + "/v1/info")))
	require.NoError(t, err)
	require.Equal(t, []time.Duration{40 * time.Second, 35 * time.Second},
		[]time.Duration{info.PhaseShift, info.CycleGap})
	require.Equal(t, public.list("smeshery", "poet-schedules")[0].list("poet-servers")[0]["pubkey"],
		base64.StdEncoding.EncodeToString(info.ServicePubkey))
	require.Contains(t, info.Certifier.URL, "n-certifier.default.svc:8080")

	certifier := c.start("certifier")
	certifier.await("/healthz", "ok")
	certifier.await("/metrics", "smeshery_build_info")
	certifier.await("/metrics", `certifier_requests_total{status="200"} 0`)

	bootnode := c.start("bootnode-1")
	bootnode.await("/readyz", "api-gateway: ready")
	_, id, _ := strings.Cut(public.at("p2p", "bootnodes").([]any)[1].(string), "/p2p/")
	bootnode.eventually(func() bool {
		out, _ := os.ReadFile(bootnode.log) // it exists
		return strings.Contains(string(out), "/p2p/"+id)
	}, "the id "+id)
}

// pod is a process that stands for a pod.
type pod struct {
	*testing.T
	metrics, clients, log string
}

// start runs the container of a component on loopback, until the test ends.
func (c created) start(name string) pod {
	// Under root, Postgres runs as another user.
	dir, err := os.MkdirTemp("", "pod")
	require.NoError(c, err)
	c.Cleanup(func() { _ = os.RemoveAll(dir) })
	require.NoError(c, os.Chmod(dir, 0o711))
	p := pod{c.T, porttest.Reserve(c.T), porttest.Reserve(c.T), filepath.Join(dir, "log")}
	_, port, _ := net.SplitHostPort(p.clients)
	spec := c.pods()[name]
	local := strings.NewReplacer(
		`":9090"`, `"`+p.metrics+`"`, `":10010"`, `"`+p.clients+`"`, `":8080"`, `"`+p.clients+`"`,
		"/ip4/0.0.0.0/tcp/7513", "/ip4/127.0.0.1/tcp/"+port, "/ip6/::/tcp/7513", "/ip6/::1/tcp/"+port, "/data", dir,
		"/secrets/key", filepath.Join(c.dir, "keys", secretFiles(spec)["key"]), "/config", dir,
		// No name is resolved, and nothing listens on these ports.
		"/dns/n-bootnode-0/tcp/7513", "/ip4/127.0.0.1/tcp/1", "/dns/n-bootnode-1/tcp/7513", "/ip4/127.0.0.1/tcp/2",
		"n-bootstrap-api.default.svc:8080", "127.0.0.1:1", "n-poet-main.default.svc:10010", "127.0.0.1:1",
		"n-poet-late.default.svc:10010", "127.0.0.1:2",
	)
	mountConfig(c.T, c.manifests.configMap(name), dir, local)

	container := spec.list("containers")[0]
	cmd := exec.CommandContext(c.Context(), program)
	cmd.Cancel = func() error { return cmd.Process.Signal(syscall.SIGTERM) }
	for _, arg := range container["args"].([]any) {
		cmd.Args = append(cmd.Args, strings.Replace(arg.(string), "=/config", "="+dir, 1))
	}
	log, err := os.OpenFile(p.log, os.O_CREATE|os.O_WRONLY|os.O_APPEND, 0o600)
	require.NoError(c, err)
	defer log.Close()
	cmd.Stdout, cmd.Stderr = log, log
	require.NoError(c, cmd.Start())
	c.Cleanup(func() { require.ErrorIs(c, cmd.Wait(), context.Canceled, "%s did not stop gracefully", name) })
	return p
}

// await waits until a path of the admin server has a text.
func (p pod) await(path, text string) {
	p.eventually(func() bool { return strings.Contains(get("http://"+p.metrics+path), text) }, text)
}

func (p pod) eventually(holds func() bool, expected string) {
	if !assert.Eventually(p, holds, 3*time.Minute, 200*time.Millisecond) {
		out, _ := os.ReadFile(p.log) // it exists
		p.Fatalf("expected %s:\n%s", expected, out)
	}
}

// get returns the body of a response; it is empty after an error.
func get(url string) string {
	reply, err := http.Get(url)
	if err != nil {
		return ""
	}
	defer reply.Body.Close()
	body, _ := io.ReadAll(reply.Body)
	return string(body)
}
