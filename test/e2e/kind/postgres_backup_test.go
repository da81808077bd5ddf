//go:build !kind || kind_postgres

package kind

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/deploy/monitoring"
)

const databaseBackups = "backups.postgresql.cnpg.io"

// TestPostgresBackup turns on the backups of the example for CloudNativePG, and follows "Restoring Postgres" in
// docs/operations/kubernetes-restore.md. The other farm tests leave these backups out, because they cost CPU time.
func TestPostgresBackup(t *testing.T) {
	f := openFarm(t)
	f.Cluster = f.during(t)
	f.startDatabaseBackups()
	f.awaitRewards()

	// No peer has the audit, and this entry is newer than the full backup. So only the archive can bring it back.
	require.Contains(t, f.smeshery("identity", "backup", "create"), "s3://farm/keys/backup-")
	segment := f.psql("SELECT pg_walfile_name(pg_switch_wal())")
	f.await("the WAL is archived", func() bool {
		return f.psql("SELECT last_archived_wal FROM pg_stat_archiver") >= segment
	})
	f.awaitDatabaseTimestamp(monitoring.LastFullBackup)
	f.awaitDatabaseTimestamp(monitoring.LastArchivedWAL)
	f.awaitRewards() // the node signs more than the archive has

	began := time.Now()
	f.kubectl("delete", database, "--cascade=foreground")
	restore := f.databaseExample("cloudnative-pg-restore")
	f.apply(restore["Cluster"])
	f.apply(restore["Backup"])
	f.kubectl("wait", database, "--for=condition=Ready", "--timeout=8m")
	f.upgrade()
	f.awaitReady()
	f.awaitRewards()
	t.Logf("the identities earn %v after the loss of the database", since(began))
	f.awaitATXs(f.status().Epoch + 1)
	require.Contains(t, f.smeshery("node", "audit"), "Back up the identities")
	f.awaitDatabaseBackups()
	f.peer().requireNoneMalicious(t)
}

func (f farm) startDatabaseBackups() {
	f.installBarmanCloud()
	f.kubectl("delete", "scheduledbackups.postgresql.cnpg.io,"+databaseBackups, "--all") // of an earlier run
	f.kubectl("patch", "secret/bucket", `--patch={"stringData": {"id": "id", "secret": "secret", "region": "here"}}`)
	example := f.databaseExample("cloudnative-pg")
	f.apply(example["ObjectStore"])
	f.apply(example["Cluster"])
	f.await("both servers of Postgres have the plugin", func() bool {
		servers := f.pods("-l", "cnpg.io/podRole=instance")
		return len(servers) == 2 && all(servers, func(p pod) bool {
			isPlugin := func(c container) bool { return c.Name == "plugin-barman-cloud" }
			return p.isReady() && slices.ContainsFunc(p.Status.InitContainerStatuses, isPlugin)
		})
	})
	f.psql("CHECKPOINT") // the backup of a standby begins at the last checkpoint, which the new archive must have
	f.apply(example["ScheduledBackup"])
	f.awaitDatabaseBackups()
}

// databaseExample returns the objects of an example by their kinds, with small sizes and an empty bucket.
func (f farm) databaseExample(name string) map[string]string {
	patches := f.parseYAML(f.read(testdata + "/examples.yaml"))
	delete(patches["Cluster"].(object)["spec"].(object), "plugins")
	patches["ObjectStore"] = f.parseYAML("spec: {configuration: {data: {immediateCheckpoint: true}}}")
	bucket := fmt.Sprint("run-", time.Now().Unix())
	variables := strings.NewReplacer("${BUCKET}", bucket, "${S3_ENDPOINT}", f.bucket.endpoint)
	objects := make(map[string]string)
	for document := range strings.SplitSeq(f.read(chart+"/examples/"+name+".yaml"), "\n---\n") {
		item := f.parseYAML(variables.Replace(document))
		kind := item["kind"].(string)
		patch, _ := patches[kind].(object)
		objects[kind] = f.encode(merge(item, patch))
	}
	return objects
}

func (f farm) awaitDatabaseBackups() {
	f.await("the backups of Postgres are completed", func() bool {
		phases := strings.Fields(f.field(databaseBackups, ".items[*].status.phase"))
		if slices.Contains(phases, "failed") {
			f.t.Fatalf("a backup has failed: %s", f.field(databaseBackups, ".items[*].status.error"))
		}
		return all(phases, func(phase string) bool { return phase == "completed" })
	})
}

// awaitDatabaseTimestamp waits until the primary has a positive value for a metric of the alert DatabaseNotBackedUp.
func (f farm) awaitDatabaseTimestamp(metric string) {
	path := "/api/v1/namespaces/" + f.namespace + "/pods/" + f.primary() + ":9187/proxy/metrics"
	positive := regexp.MustCompile(`(?m)^` + metric + `\S* [1-9]`)
	f.await("Postgres reports "+metric, func() bool { return positive.MatchString(f.kubectl("get", "--raw", path)) })
}

func (f farm) psql(statement string) string {
	return f.kubectl("exec", f.primary(), "--container=postgres", "--", "psql", "-XAtc", statement)
}
