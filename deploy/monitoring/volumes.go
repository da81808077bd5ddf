package monitoring

// The kubelet's metrics of a PersistentVolumeClaim. Postgres does not report its free space to clients.
const (
	VolumeAvailable = "kubelet_volume_stats_available_bytes"
	VolumeCapacity  = "kubelet_volume_stats_capacity_bytes"
)

// These match NAMESPACE/CLAIM, and their groups are the namespace and the name of the server.
const (
	chartClaim         = `(.+)/data-(.+-postgres)-0`
	cloudNativePGClaim = `(.+)/(.+)-[0-9]+(?:-wal)?`
)

// freeDatabaseShare returns the free share of the fullest volume of each node's Postgres. The chart's ServiceMonitor
// names that server in the label postgres.
func freeDatabaseShare() string {
	volumes := "label_join(" + VolumeAvailable + " / " + VolumeCapacity +
		`, "claim", "/", "namespace", "persistentvolumeclaim")`
	for _, claim := range []string{cloudNativePGClaim, chartClaim} { // the later match wins
		volumes = "label_replace(" + volumes + `, "postgres", "$1/$2", "claim", "` + claim + `")`
	}
	return nodesByPostgres() + "\n* on (postgres) group_left () min by (postgres) (" + volumes + ")"
}

// nodesByPostgres also has the nodes that ran recently, because a full volume can keep their processes from starting.
func nodesByPostgres() string {
	return nodesWith(lastWithin(processMemory, buildInfo+`{postgres!=""}`), "postgres")
}
