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
	g := problems.Group{Title: "What a node cannot see itself"}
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
			Meaning:    "Either no process is running, or Prometheus does not scrape it. No problem is noticed.",
			Diagnosis:  "Targets in Prometheus; the admin address of the processes (`/metrics`).",
			Resolution: "Start it, or fix the scrape configuration.",
		},
	},
	{
		missingNodes(memory),
		problems.Problem{
			Name: nodeMissing, For: 2 * time.Minute, Severity: problems.Critical,
			Summary: "No process of the node{{ with $labels.network }} {{ . }}{{ end }} is scraped",
			Meaning: "The node was scraped earlier, and is not scraped now. If it is not running, each layer costs " +
				"all rewards.",
			Diagnosis: "Targets in Prometheus; the node's machine, or its pods.",
			Resolution: "Start the node, or let Prometheus reach it. If you removed the node, silence the alert: it " +
				"ends after 14 days, which is an epoch of mainnet.",
		},
	},
	{
		uncheckedNodes(),
		problems.Problem{
			Name: gatewayMissing, For: 2 * time.Minute, Severity: problems.Critical,
			Summary: "No gateway checks the node",
			Meaning: "No process of api-gateway is scraped, or none has computed the status for two minutes. The " +
				"alert NodeProblem cannot fire, so problems of identities, layers and leases go unnoticed.",
			Diagnosis: "Targets in Prometheus; `/readyz` and logs of api-gateway, which does not start without " +
				"Postgres and NATS.",
			Resolution: "Start api-gateway, or restore the server that it waits for.",
		},
	},
	{
		`max by (network, network_service) (last_over_time(smeshery_build_info{network_service!=""}[14d]))` + "\n" +
			"unless on (network, network_service) smeshery_build_info",
		problems.Problem{
			Name: networkServiceMissing, For: 5 * time.Minute, Severity: problems.Critical,
			Summary: "The network's service {{ $labels.network_service }} is not running",
			Meaning: "A bootnode, a PoET, the certifier or the bootstrap server was scraped earlier, and is not " +
				"scraped now, so it cannot report its own problems. The chart sets the label `network_service`. " +
				"Identities that have no other PoET can lose an epoch, and new nodes need a bootnode.",
			Diagnosis: "`kubectl describe` and `kubectl logs` of its pod; targets in Prometheus.",
			Resolution: "Restore its pod. If you removed the service, silence the alert: it ends after 14 days, " +
				"which is an epoch of mainnet.",
		},
	},
	{
		downProcesses(),
		problems.Problem{
			Name: processDown, For: 10 * time.Minute, Severity: problems.Warning,
			Summary: "{{ $labels.instance }} does not reply to Prometheus",
			Meaning: "A process of Smeshery is still a target of Prometheus, but cannot be scraped. It does not run, " +
				"or its problems go unnoticed.",
			Diagnosis:  "The error of the target in Prometheus; the log of the process.",
			Resolution: "Start the process, or let Prometheus reach it. If you removed it, remove its target too.",
		},
	},
	{
		ofOurProcesses("changes(process_start_time_seconds[30m]) > 3"),
		problems.Problem{
			Name: "ProcessRestarting", Severity: problems.Warning,
			Summary:    "{{ $labels.instance }} was started {{ $value | humanize }} times in half an hour",
			Meaning:    "It crashes or is killed, for example because it is out of memory.",
			Diagnosis:  "The end of its log; the system's log for the OOM killer.",
			Resolution: "Add memory, or fix the cause in the log. Crashes are safe, but every start costs layers.",
		},
	},
	{
		freeDatabaseShare() + " < 0.1",
		problems.Problem{
			Name: "DatabaseVolumeLow", For: 5 * time.Minute, Severity: problems.Critical,
			Summary: "{{ $value | humanizePercentage }} of a volume of the Postgres {{ $labels.postgres }} is free",
			Meaning: "Less than a tenth is free on a volume of the chart's Postgres, or of the node's cluster of " +
				"CloudNativePG. When that volume is full, Postgres stops, and the node signs nothing.",
			Diagnosis: "`" + VolumeAvailable + "` by `persistentvolumeclaim`; dashboard Database: tables by service. " +
				"A standby that is down, or an archive that fails, makes Postgres keep its WAL.",
			Resolution: "Enlarge the PersistentVolumeClaim. With CloudNativePG, raise the size in the resource " +
				"Cluster instead. docs/design/scale.md says which tables grow.",
		},
	},
	{
		nodesWithoutDatabaseBackup(),
		problems.Problem{
			Name: "DatabaseNotBackedUp", For: time.Hour, Severity: problems.Warning,
			Summary: "The Postgres {{ $labels.postgres }} reports no recent backup",
			Meaning: "The node's cluster of CloudNativePG reports no full backup of the last eight days, or does not " +
				"archive its WAL. After a loss of the database, the node would have to sync what the backup lacks. " +
				"WAL that is not archived also fills the volumes.",
			Diagnosis: "`kubectl get backups.postgresql.cnpg.io`; the condition `ContinuousArchiving` of the " +
				"Cluster; logs of its containers `plugin-barman-cloud`; its targets in Prometheus.",
			Resolution: "Repair the access to the bucket. If a full backup has failed, create a resource Backup, " +
				"because CloudNativePG does not retry it. If you do not use the Barman Cloud plugin, silence the " +
				"alert.",
		},
	},
	{
		nodesPerLabel() + " > 1",
		problems.Problem{
			Name: "NodesShareLabel", For: 10 * time.Minute, Severity: problems.Warning,
			Summary: "Prometheus takes {{ $value | humanize }} nodes for one",
			Meaning: "Gateways with different databases have the same label `network`, or have none. The dashboards " +
				"mix these nodes, alerts do not say which node they mean, and a problem of one node can inhibit " +
				"the alerts of another.",
			Diagnosis:  "`" + nodeInfo + "` has a label `node_id` for each node.",
			Resolution: "In the scrape configuration, give the targets of each node their own value of `network`.",
		},
	},
	{
		sum(consensusLeads) + " > " + expectedLeaders(),
		problems.Problem{
			Name: "SeveralLeaders", For: 30 * time.Second, Severity: problems.Critical,
			Summary: "{{ $value | humanize }} processes act as leader of consensus",
			Meaning: "More than one process performs duties. The lease's term fences their writes, and the guard " +
				"their signatures, so only one succeeds, but unguarded messages may conflict.",
			Diagnosis: "`smeshery_consensus_leading` by instance; the clocks of the machines; whether two " +
				"deployments share a database.",
			Resolution: "Stop all but the holder in `consensus.lease`.",
		},
	},
	{
		"(max by (network) (last_over_time(" + OperatorResources + "[14d])) > 0)\n" +
			"unless on (network) " + OperatorResources,
		problems.Problem{
			Name: operatorMissing, For: 5 * time.Minute, Severity: problems.Critical,
			Summary: "No operator leads",
			Meaning: "No workers start, and a storage worker whose pod is lost is not replaced.",
			Diagnosis: "`kubectl logs deployment/RELEASE-operator`; it is not ready while it cannot reach " +
				"the private API.",
			Resolution: "Restore its pods, or the server. If you removed the operator, silence the alert: it ends " +
				"after 14 days, which is an epoch of mainnet.",
		},
	},
	{
		"max by (network, kind, reason) (" + OperatorResources +
			`{reason!~"Ready|Probing"}) > 0`,
		problems.Problem{
			Name: "ResourcesNotReady", For: 10 * time.Minute, Severity: problems.Critical,
			Summary:    "{{ $value | humanize }} resources of kind {{ $labels.kind }} report {{ $labels.reason }}",
			Meaning:    "Identities are not initialized, or may miss their next proof.",
			Diagnosis:  "`kubectl get smeshery`, then `kubectl describe` of one with that status.",
			Resolution: "Do what the message of its condition says; docs/operations/operator.md lists all reasons.",
		},
	},
}
