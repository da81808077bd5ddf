//go:build !kind || kind_tutorial

package kind

import (
	"cmp"
	"maps"
	"os"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// TestImport gives a real data directory of go-spacemesh to new nodes. Its network has no peers any more, so these
// tests need none.
func TestImport(t *testing.T) {
	c := open(t).Start()
	t.Run("Identity", func(t *testing.T) { node{c.in("moved").during(t), "moved"}.importIdentity(t) })
	t.Run("Checkpoint", func(t *testing.T) { node{c.in("again").during(t), "again"}.restartFromCheckpoint(t) })
}

// oldNode returns a new copy of the data directory, and its configuration file.
func (c Cluster) oldNode(t *testing.T) (dir, config string) {
	source := cmp.Or(os.Getenv("GO_SPACEMESH_CASE"), "testdata/go-spacemesh")
	dir = t.TempDir()
	c.run("sh", "-c", `tar -x --no-same-owner -f "$0"/*.tar.* -C "$1"`, source, dir)
	return dir, source + "/config.json"
}

// The identity can go no further than to wait for the sync.
func (n node) importIdentity(t *testing.T) {
	remove := func() {
		n.destroy()
		n.kubectl("delete", "persistentvolumes", "-l", "smeshery.io/import=old")
	}
	remove()
	dir, config := n.oldNode(t)
	if os.Geteuid() == 0 { // no worker runs as root
		n.run("chown", "-R", "1000:1000", dir)
	}
	n.feed(n.feed("", "tar", "-c", "--numeric-owner", "-C", dir, "post"), "docker", "exec", "-i", n.firstServer,
		"sh", "-ec", "rm -rf /var/old; mkdir /var/old; tar -x --numeric-owner -C /var/old")
	const listFiles = `find /var/old/post -printf '%p %U:%G %m %i %T@ %C@\n' | sort`
	before := n.onServer(n.firstServer, listFiles)

	old := n.parseYAML(n.read(config))
	accounts := slices.Sorted(maps.Keys(old["genesis"].(object)["accounts"].(object)))
	values := n.write("moved.json", n.encode(object{
		"mode": "split", "operator": object{"enabled": true}, "network": old["preset"], "coinbase": accounts[0],
		"config": object{
			"genesis": old["genesis"], "main": old["main"], "post": old["post"], "bootstrap": old["bootstrap"],
		},
	}))
	n.setNamespace("restricted")
	n.helm("install", n.release, chart, "-f", n.path("values.yaml"), "-f", values)
	manifest := t.TempDir() + "/manifest.json"
	n.run("smeshery", "identity", "pack", dir, "--config="+config, "--namespace="+n.namespace, "--release="+n.release,
		"--name=old", "--kubernetes-node="+n.firstServer, "--disk=d1=/var/old", "--out="+manifest)
	n.run("kubectl", "create", "-f", manifest)

	identity := n.kubectl("get", "identities", "--output=name")
	ticket := n.awaitTicket(identity)
	n.keys().kubectl("annotate", "secrets", "-l", "smeshery.io/import=old", "smeshery.io/moved-to="+ticket)
	n.awaitField(identity, ".status.signing", "listening (imported)")
	n.awaitField(identity, ".status.initialized", "100%")
	n.awaitField(identity, ".status.disk", "old:old-d1")
	require.Equal(t, before, n.onServer(n.firstServer, listFiles))
	n.kubectl("delete", identity, "--timeout=2m")
	remove()
}

// The release serves the checkpoint to its own node and to its bootnode.
func (n node) restartFromCheckpoint(t *testing.T) {
	n.destroy()
	dir, config := n.oldNode(t)
	network := dir + "/again"
	n.run("smeshery", "network", "create", "--yes", "--name=again", "--out="+network, "--release="+n.release,
		"--restart-time=30m", "--from-checkpoint="+dir+"/state.sql", "--config="+config)
	n.setNamespace("restricted")
	n.setSecret("again-keys", network+"/keys")
	n.helm("install", n.release, chart, "-f", network+"/values.yaml", "-f", network+"/values-services.yaml",
		"-f", n.path("values.yaml"), "--set=mode=split")

	var upload []string
	n.await("a pod waits for the checkpoint", func() bool {
		return slices.ContainsFunc(n.pods("-l", "smeshery.io/checkpoint=again"), func(p pod) bool {
			upload = n.kubectlCommand("exec", "-i", p.Metadata.Name, "-c", "checkpoint", "--")
			return slices.ContainsFunc(p.Status.InitContainerStatuses, func(c container) bool {
				return c.Name == "checkpoint" && c.State.Running != nil
			})
		})
	})
	upload = append(upload, "sh", "/checkpoint/receive")
	text := n.read(network + "/checkpoint.json")
	_, err := n.pipe(text[:1000], upload...)
	require.Error(t, err, "a part of the checkpoint was accepted")
	n.feed(text, upload...)
	n.awaitReady()

	type accounts struct{ Accounts []object }
	var checkpoint struct{ Data accounts }
	n.decode(text, &checkpoint)
	var restored accounts
	n.list("AccountService", object{}, &restored)
	require.Len(t, restored.Accounts, len(checkpoint.Data.Accounts))
	n.destroy()
}
