//go:build !kind || kind_servers

package kind

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// TestServers takes a Kubernetes node, the servers and the volumes away from a node in mode split.
func TestServers(t *testing.T) {
	c := open(t).Start()
	n := startTestnet(t, c, c.workingTree(), quickTimes)
	n.scenario(t, "KubernetesNode", testnet.frozenLeader)
	n.scenario(t, "RestoreDatabase", testnet.restoreDatabase)
	n.scenario(t, "NATS", func(n testnet, t *testing.T) { n.outage(t, "nats", "node-0-nats-server") })
	n.scenario(t, "Postgres", func(n testnet, t *testing.T) { n.outage(t, "postgres", "node-0-postgres") })
	n.scenario(t, "KeysVolume", testnet.lostKeysVolume)
	n.scenario(t, "RestoreKeys", testnet.restoreKeys)
}

// The leader of consensus wakes up after another has taken over.
func (n testnet) frozenLeader(t *testing.T) {
	split := n.split()
	n.await("consensus leads on the second server", func() bool {
		leader := split.leader("consensus")
		if leader.Spec.NodeName == n.secondServer {
			return true
		}
		n.kubectl("delete", "pod", leader.Metadata.Name)
		return false
	})
	standby := split.replicaOn(n.firstServer, "consensus")
	thaw := n.freeze(t)
	n.kubectl("wait", "node/"+n.secondServer, "--for=condition=Ready=Unknown", "--timeout=3m")
	// Syncing is not enough: NATS must have stopped sending hare's messages to the lost leader.
	n.awaitLog(standby.Metadata.Name, "hare output agreed", "--since=15s")
	thaw()
	split.awaitATXs(split.status().Epoch)
	n.requireRecovery(t)
}

// These are the commands of the guide. The dump lacks an ATX, and the registration for the next one.
func (n testnet) restoreDatabase(t *testing.T) {
	split := n.split()
	id := n.identity()
	dump := n.inPostgres("", "pg_dump", "--format=custom")
	split.awaitATXs(split.history(id).Identity.LastAtx.Epoch+1, id)
	_, epoch := split.awaitRegistration(id)

	n.inPostgres("", "psql", "-c", "ALTER DATABASE postgres CONNECTION LIMIT 0",
		"-c", `SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename LIKE 'smeshery\_%'`)
	n.inPostgres(dump, "pg_restore", "--clean", "--if-exists", "--single-transaction", "-d", "postgres")
	n.inPostgres("", "psql", "-c", "ALTER DATABASE postgres CONNECTION LIMIT -1")

	split.awaitATXs(epoch+1, id)
	n.awaitField("identity/farm-0", ".status.signing", "active")
	require.Subset(t, split.publishEpochs(id, epoch-1), []uint32{epoch - 1, epoch, epoch + 1}, "an ATX is lost")
	n.requireRecovery(t)
}

func (n testnet) outage(t *testing.T, server, statefulSet string) {
	n.kubectl("scale", "statefulset", statefulSet, "--replicas=0")
	n.awaitNoPods(n.split().selector() + "," + componentLabel + "=" + server)
	n.awaitWholeLayer()
	n.kubectl("scale", "statefulset", statefulSet, "--replicas=1")
	n.requireRecovery(t)
}

// The first replica of activation gets an empty volume. The same keys must come back, and no new one may be created.
func (n testnet) lostKeysVolume(t *testing.T) {
	n.kubectl("delete", "deployment", "node-0-activation")
	n.kubectl("delete", "pvc", "node-0-keys")
	n.install(splitNode, n.workingTree(), "--wait")
	n.requireRecovery(t)
}

// These are the commands of the guide for a node without the operator. All volumes of the keys are lost, and neither
// their backup nor the dump has what was signed last.
func (n testnet) restoreKeys(t *testing.T) {
	split := n.split()
	bucket := n.startBucket(t)
	key := n.run("age-keygen")
	settings := object{
		"recipients":        []string{strings.TrimSpace(n.feed(key, "age-keygen", "-y"))},
		"destination":       "s3://node-0/keys?region=here&endpoint=" + bucket.endpoint,
		"credentialsSecret": "backup-credentials",
	}
	n.setSecret("backup-credentials", n.write("backup/credentials",
		"[default]\naws_access_key_id = id\naws_secret_access_key = secret\n"))
	began := time.Now()
	n.install(splitNode, n.workingTree(), "--set-json=backup="+n.encode(settings), "--wait")
	split.awaitBackup(began)
	files, err := filepath.Glob(bucket.dir + "/*.age")
	require.NoError(t, err)
	backup := n.read(files[len(files)-1])
	dump := n.inPostgres("", "pg_dump", "--format=custom")
	n.awaitWholeLayer()

	n.install(splitNode, n.workingTree(), "--set=stopped=true")
	n.awaitNoPods(split.selector() + ",!smeshery.io/role," + componentLabel + " notin (postgres,nats)")
	n.kubectl("delete", "pvc", "node-0-keys")
	n.kubectl("delete", "pvc", "-l", split.selector()+",smeshery.io/keys=copy")
	n.install(splitNode, n.workingTree(), "--set=stopped=true,toolbox=true")
	n.kubectl("rollout", "status", "deployment/node-0-toolbox", "--timeout=2m")
	n.awaitNoPods(split.selector() + "," + componentLabel + "=migrate")
	n.inPostgres(dump, "pg_restore", "--clean", "--if-exists", "-d", "postgres")
	inToolbox := func(input, script string) {
		n.feed(input, n.kubectlCommand("exec", "-i", "deploy/node-0-toolbox", "--", "sh", "-c", script)...)
	}
	const flags = ` --data-dir /data/node --config /config/config.json --database "$DATABASE"`
	inToolbox(backup, "cat >/tmp/backup.age")
	inToolbox(key, "smeshery identity backup restore /tmp/backup.age --key /dev/stdin"+flags)
	inToolbox("", "smeshery identity resume --all --yes"+flags)

	n.install(splitNode, n.workingTree())
	split.awaitATXs(split.status().Epoch)
	n.requireRecovery(t)
}

func (n testnet) inPostgres(input string, command ...string) string {
	return n.feed(input, append(n.kubectlCommand("exec", "-i", "node-0-postgres-0", "--"), command...)...)
}
