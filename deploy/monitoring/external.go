package monitoring

import (
	"time"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

// OperatorResources is the operator's gauge of resources by kind, and by the reason of their
// condition Ready. Only its leader has it.
const OperatorResources = "smeshery_operator_resources"

// The problems that inhibit others, or are inhibited.
const (
	nothingScraped        = "NothingScraped"
	nodeMissing           = "NodeMissing"
	gatewayMissing        = "GatewayMissing"
	networkServiceMissing = "NetworkServiceMissing"
	processDown           = "ProcessDown"
	operatorMissing       = "OperatorMissing"
)

// External returns the problems that only Prometheus finds.
func External() problems.Group {
	g := problems.Group{Title: "Problems that a node cannot detect itself"}
	for i := range external {
		g.Problems = append(g.Problems, &external[i].Problem)
	}
	return g
}

// external are the problems that a node cannot see itself. Their summaries are templates of Prometheus.
var external = []struct {
	expr string
	problems.Problem
}{
	{
		"absent(" + buildInfo + ")",
		problems.Problem{
			Name: nothingScraped, For: time.Minute, Severity: problems.Critical,
			Summary:    "No Smeshery process is scraped",
			Meaning:    "Either no process is running, or Prometheus does not scrape it. Problems go unnoticed.",
			Diagnosis:  "Check the targets in Prometheus, and each process's metrics endpoint (`/metrics`).",
			Resolution: "Start it, or fix the scrape configuration.",
		},
	},
	{
		missingNodes(memory),
		problems.Problem{
			Name: nodeMissing, For: 2 * time.Minute, Severity: problems.Critical,
			Summary: "No process of the node{{ with $labels.network }} {{ . }}{{ end }} is being scraped",
			Meaning: "The node was scraped earlier, and is not scraped now. If it is not running, each layer costs " +
				"all rewards.",
			Diagnosis: "Check the targets in Prometheus, and the node's machine or pods.",
			Resolution: "Start the node, or let Prometheus reach it. If you removed the node, silence the alert: " +
				"it clears after 14 days, one mainnet epoch.",
		},
	},
	{
		uncheckedNodes(),
		problems.Problem{
			Name: gatewayMissing, For: 2 * time.Minute, Severity: problems.Critical,
			Summary: "No gateway is checking the node",
			Meaning: "No api-gateway process is scraped, or none has computed the status for two minutes. " +
				"The NodeProblem alert cannot fire, so problems with identities, layers and leases go unnoticed.",
			Diagnosis: "Check the targets in Prometheus, and api-gateway's `/readyz` and logs. " +
				"It does not start without Postgres and NATS.",
			Resolution: "Start api-gateway, or restore the server that it is waiting for.",
		},
	},
	{
		`max by (network, network_service) (last_over_time(smeshery_build_info{network_service!=""}[14d]))` + "\n" +
			"unless on (network, network_service) smeshery_build_info",
		problems.Problem{
			Name: networkServiceMissing, For: 5 * time.Minute, Severity: problems.Critical,
			Summary: "The network's service {{ $labels.network_service }} is not running",
			Meaning: "A bootnode, a PoET, the certifier or the bootstrap server was scraped earlier, " +
				"and is not scraped now, so it cannot report its own problems. The chart sets the `network_service` " +
				"label. Identities that have no other PoET can lose an epoch, and new nodes need a bootnode.",
			Diagnosis: "Run `kubectl describe` and `kubectl logs` for its pod, and check the targets in Prometheus.",
			Resolution: "Restore its pod. If you removed the service, silence the alert: it clears after 14 days, " +
				"one mainnet epoch.",
		},
	},
	{
		downProcesses(),
		problems.Problem{
			Name: processDown, For: 10 * time.Minute, Severity: problems.Warning,
			Summary: "{{ $labels.instance }} is not responding to Prometheus",
			Meaning: "A Smeshery process is still a Prometheus target, but cannot be scraped. " +
				"Either it is not running, or its problems go unnoticed.",
			Diagnosis:  "Check the target's error in Prometheus, and the process's log.",
			Resolution: "Start the process, or let Prometheus reach it. If you removed it, remove its target too.",
		},
	},
	{
		ofOurProcesses("changes(process_start_time_seconds[30m]) > 3"),
		problems.Problem{
			Name: "ProcessRestarting", Severity: problems.Warning,
			Summary:    "{{ $labels.instance }} was started {{ $value | humanize }} times in half an hour",
			Meaning:    "It is crashing or being killed, for example because it is out of memory.",
			Diagnosis:  "Check the end of its log, and the system log for the OOM killer.",
			Resolution: "Add memory, or fix the cause in the log. Crashes are safe, but every start costs layers.",
		},
	},
	{
		freeDatabaseShare() + " < 0.1",
		problems.Problem{
			Name: "DatabaseVolumeLow", For: 5 * time.Minute, Severity: problems.Critical,
			Summary: "{{ $value | humanizePercentage }} of a volume of the Postgres {{ $labels.postgres }} is free",
			Meaning: "Less than a tenth is free on a volume of the chart's Postgres, or of the node's CloudNativePG " +
				"cluster. When that volume is full, Postgres stops, and the node signs nothing.",
			Diagnosis: "`" + VolumeAvailable + "` by `persistentvolumeclaim`; Tables by service on the Database " +
				"dashboard. A standby that is down, or an archive that fails, makes Postgres keep its WAL.",
			Resolution: "Expand the PersistentVolumeClaim. With CloudNativePG, raise the size in the Cluster " +
				"resource instead. docs/design/scale.md says which tables grow.",
		},
	},
	{
		nodesWithoutDatabaseBackup(),
		problems.Problem{
			Name: "DatabaseNotBackedUp", For: time.Hour, Severity: problems.Warning,
			Summary: "The Postgres {{ $labels.postgres }} reports no recent backup",
			Meaning: "The node's CloudNativePG cluster reports no full backup in the last eight days, " +
				"or is not archiving its WAL. If the database is lost, the node will have to sync whatever the " +
				"backup lacks. Unarchived WAL also fills the volumes.",
			Diagnosis: "Check `kubectl get backups.postgresql.cnpg.io`, the Cluster's `ContinuousArchiving` " +
				"condition, the logs of its `plugin-barman-cloud` containers, and its targets in Prometheus.",
			Resolution: "Restore access to the bucket. If a full backup has failed, create a Backup resource, " +
				"because CloudNativePG does not retry it. If you do not use the Barman Cloud plugin, " +
				"silence the alert.",
		},
	},
	{
		nodesPerLabel() + " > 1",
		problems.Problem{
			Name: "NodesShareLabel", For: 10 * time.Minute, Severity: problems.Warning,
			Summary: "Prometheus treats {{ $value | humanize }} nodes as one",
			Meaning: "Gateways with different databases have the same `network` label, or have none. " +
				"The dashboards mix these nodes, alerts do not say which node they mean, " +
				"and a problem on one node can inhibit the alerts of another.",
			Diagnosis:  "`" + nodeInfo + "` has a `node_id` label for each node.",
			Resolution: "In the scrape configuration, give each node's targets a unique `network` label.",
		},
	},
	{
		sum(consensusLeads) + " > " + expectedLeaders(),
		problems.Problem{
			Name: "SeveralLeaders", For: 30 * time.Second, Severity: problems.Critical,
			Summary: "{{ $value | humanize }} processes are acting as consensus leader",
			Meaning: "More than one process performs duties. The lease's term fences their writes, and the guard " +
				"their signatures, so only one succeeds, but unguarded messages may conflict.",
			Diagnosis: "Check `smeshery_consensus_leading` by instance, the machines' clocks, " +
				"and whether two deployments share a database.",
			Resolution: "Stop all but the holder in `consensus.lease`.",
		},
	},
	{
		"(max by (network) (last_over_time(" + OperatorResources + "[14d])) > 0)\n" +
			"unless on (network) " + OperatorResources,
		problems.Problem{
			Name: operatorMissing, For: 5 * time.Minute, Severity: problems.Critical,
			Summary: "The operator has no leader",
			Meaning: "No workers start, and a storage worker whose pod is lost is not replaced.",
			Diagnosis: "`kubectl logs deployment/RELEASE-operator`; it is not ready while it cannot reach " +
				"the private API.",
			Resolution: "Restore its pods, or the server. If you removed the operator, silence the alert: " +
				"it clears after 14 days, one mainnet epoch.",
		},
	},
	{
		"max by (network, kind, reason) (" + OperatorResources +
			`{reason!~"Ready|Probing"}) > 0`,
		problems.Problem{
			Name: "ResourcesNotReady", For: 10 * time.Minute, Severity: problems.Critical,
			Summary:    "{{ $value | humanize }} {{ $labels.kind }} resources report {{ $labels.reason }}",
			Meaning:    "Identities are not initialized, or may miss their next proof.",
			Diagnosis:  "Run `kubectl get smeshery`, then `kubectl describe` on a resource with that status.",
			Resolution: "Follow the message in its condition; docs/operations/operator.md lists all reasons.",
		},
	},
}
