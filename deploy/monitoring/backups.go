package monitoring

// Metrics of CloudNativePG and of its Barman Cloud plugin. Both are Unix times, and at most 0 before the first success.
const (
	LastFullBackup  = "barman_cloud_cloudnative_pg_io_last_available_backup_timestamp"
	LastArchivedWAL = "cnpg_pg_stat_archiver_last_archived_time"
)

// nodesWithoutDatabaseBackup returns the nodes whose cluster of CloudNativePG shows no evidence of recent backups, so
// missing metrics count too. The chart's PodMonitor gives the label postgres to the servers of that cluster.
func nodesWithoutDatabaseBackup() string {
	const (
		hasFullBackup = "time() - " + LastFullBackup + " < 8 * 86400"
		// A running node always writes, and CloudNativePG then archives every five minutes.
		archivesWAL = "time() - " + LastArchivedWAL + " < 15 * 60"
	)
	return nodesByPostgres() + "\nand on (postgres) " + `up{postgres!=""}` +
		"\nunless on (postgres) (" + hasFullBackup + " and on (postgres) " + archivesWAL + ")"
}
