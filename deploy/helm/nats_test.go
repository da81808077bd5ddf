//go:build helm

package helm

import (
	"context"
	"crypto/x509"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/testutil/porttest"
)

func TestNATS_CertificateHasAllNamesOfTheServers(t *testing.T) {
	m := render(t, "smeshery", installations["datacenter"]+" --set clusterDomain=farm.example")
	files := map[string]string{"tls.crt": "nats.crt", "tls.key": "nats.key"}
	urls := regexp.MustCompile(`nats://([^:]+):`).FindAllStringSubmatch(m.text(t), -1)
	require.NotEmpty(t, urls)
	for _, url := range urls {
		require.NoError(t, verify(t, m, files, "nats-ca.crt", url[1], x509.ExtKeyUsageServerAuth))
	}
}

func TestNATS_ClusterRunsThroughARotation(t *testing.T) {
	steps := rotation(t)
	cluster := newNATSCluster(t, steps[0])
	for _, step := range steps {
		cluster.mount(step)
		cluster.awaitRoutes()
	}
	// Open routes outlast a rotation, so only a new route shows that the others have the new certificates.
	restarted := cluster.servers[0]
	restarted.stop()
	cluster.start(restarted)
	cluster.awaitRoutes()
}

// natsCluster runs the chart's configuration of NATS on loopback.
type natsCluster struct {
	*testing.T
	secrets, config string
	servers         []*natsServer
}

type natsServer struct {
	name, dir                string
	clients, routes, monitor string
	stop                     func()
}

func newNATSCluster(t *testing.T, m manifests) *natsCluster {
	c := &natsCluster{T: t, secrets: filepath.Join(t.TempDir(), "secrets")}
	c.config = m.configMap("nats").at("data", "nats.conf").(string)
	for i := range m["StatefulSet/n-nats-server"].at("spec", "replicas").(int) {
		server := &natsServer{
			name: fmt.Sprint("n-nats-server-", i), dir: t.TempDir(),
			clients: porttest.Reserve(t), routes: porttest.Reserve(t), monitor: porttest.Reserve(t),
		}
		c.config = strings.Replace(c.config, server.name+".n-nats-routes.default.svc:6222", server.routes, 1)
		c.servers = append(c.servers, server)
	}
	c.mount(m)
	for _, server := range c.servers {
		c.start(server)
	}
	return c
}

// mount replaces all files of the Secret at once, as the kubelet does.
func (c *natsCluster) mount(m manifests) {
	dir := c.TempDir()
	require.NoError(c, os.Mkdir(filepath.Join(dir, "other"), 0o700))
	for _, volume := range m.pods()["nats"].list("volumes") {
		for _, item := range volume.list("secret", "items") {
			content := entry(c.T, m[credentials], item["key"].(string))
			require.NoError(c, os.WriteFile(filepath.Join(dir, item["path"].(string)), content, 0o600))
		}
	}
	require.NoError(c, os.Symlink(dir, c.secrets+".new"))
	require.NoError(c, os.Rename(c.secrets+".new", c.secrets))
}

func (c *natsCluster) start(server *natsServer) {
	config := strings.NewReplacer(
		"http_port: 8222", fmt.Sprintf("http: %q\nlisten: %q", server.monitor, server.clients),
		"port: 6222", fmt.Sprintf("listen: %q", server.routes), "/secrets", c.secrets,
	).Replace(c.config)
	file := filepath.Join(server.dir, "nats.conf")
	require.NoError(c, os.WriteFile(file, []byte(config), 0o600))
	ctx, kill := context.WithCancel(c.Context())
	cmd := exec.CommandContext(ctx, program, "run", "nats-server", file,
		"--keys", c.secrets, "--keys", c.secrets+"/other")
	cmd.Env = append(cmd.Environ(), "POD="+server.name)
	cmd.Stderr = c.Output()
	require.NoError(c, cmd.Start())
	server.stop = func() {
		kill()
		_ = cmd.Wait() // it was killed
	}
	c.Cleanup(server.stop)
}

// awaitRoutes waits until each server admits the mounted credentials, passes its probe, and reaches the others.
func (c *natsCluster) awaitRoutes() {
	for _, server := range c.servers {
		require.EventuallyWithT(c, func(attempt *assert.CollectT) {
			require.Contains(attempt, get("http://"+server.monitor+"/healthz"), `"ok"`)
			conn, err := bus.Connect(bus.Config{
				Service: contract.ActivationService, URL: "nats://" + server.clients,
				Credentials: c.secrets, RootCAs: filepath.Join(c.secrets, "nats-ca.crt"),
			}, bus.Deps{})
			require.NoError(attempt, err)
			conn.Close()
			allOthers := fmt.Sprintf(`"remotes": ?%d,`, len(c.servers)-1)
			require.Regexp(attempt, allOthers, get("http://"+server.monitor+"/varz"))
		}, time.Minute, 200*time.Millisecond, server.name)
	}
}
