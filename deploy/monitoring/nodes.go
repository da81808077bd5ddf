package monitoring

const (
	buildInfo = "smeshery_build_info"
	statusAge = "smeshery_api_gateway_status_age_seconds"
	// nodeInfo has the label node_id, by which we notice that several nodes have the same label network.
	nodeInfo = "smeshery_api_gateway_node_info"

	// maxStatusAge is in seconds. A gateway without clients computes the status about once in a minute.
	maxStatusAge = "120"
	// memory is for how long we miss what is no longer scraped. That is an epoch of mainnet.
	memory = "14d"
	// processMemory is shorter, because a farm has thousands of processes, and Prometheus reads all their samples.
	processMemory = "1h"

	// sameProcess has the job, because other programs on a machine can have the same instance. It has the node, because
	// each machine can scrape its own 127.0.0.1.
	sameProcess = " on (network, job, instance) "
)

// These are 0 in a standby of their service.
const (
	consensusLeads = "smeshery_consensus_leading"
	stateLeads     = "smeshery_state_serving"
	gossipLeads    = "smeshery_gossip_lease_held"
)

func lastWithin(window, selector string) string {
	return "last_over_time(" + selector + "[" + window + "])"
}

// ourProcesses has series for each process of Smeshery, also while that process restarts. The operator has no
// smeshery_build_info.
func ourProcesses() string {
	return firstOf(lastWithin(processMemory, buildInfo), lastWithin(processMemory, OperatorResources))
}

// ofOurProcesses removes the series of other programs. Each metric without the prefix smeshery_ needs it.
func ofOurProcesses(expr string) string { return expr + "\nand" + sameProcess + ourProcesses() }

// downProcesses returns our targets that cannot be scraped. The alert remembers its own process, so that it outlasts
// processMemory.
func downProcesses() string {
	alerted := lastWithin(processMemory, "ALERTS{"+ourAlerts+", "+is("alertname", processDown)+"}")
	return "up == 0 and" + sameProcess + firstOf(ourProcesses(), alerted)
}

// scrapedNodes returns 1 for each node that has a process now.
func scrapedNodes() string { return nodesWith(buildInfo + " or " + statusAge) }

// missingNodes returns 1 for each node that was scraped within a window, and is not scraped now. A node that is now
// scraped with another label is not missing.
func missingNodes(window string) string {
	remembered := nodesWith(lastWithin(window, statusAge) + " or " + lastWithin(processMemory, buildInfo))
	renamed := nodesWith(lastWithin(window, nodeInfo) + " and on (node_id) " + nodeInfo)
	return except(remembered, firstOf(scrapedNodes(), renamed))
}

// uncheckedNodes returns 1 for each node that is scraped, but has no gateway with a recent status.
func uncheckedNodes() string {
	recent := statusAge + " < " + maxStatusAge
	checked := "(" + nodeInfo + " and" + sameProcess + recent + ")"
	// Among nodes with the same label, the gateway of one node must not count for another.
	oneOfSeveral := nodesWith(nodeInfo + " unless on (network, node_id) " + checked)
	return firstOf(except(scrapedNodes(), recent), oneOfSeveral)
}

// nodesPerLabel returns how many nodes have each value of the label network. It should be 1.
func nodesPerLabel() string { return count(nodesWith(nodeInfo, "node_id")) }

// expectedLeaders returns how many processes with each value of the label network should lead consensus.
func expectedLeaders() string { return firstOf(nodesPerLabel(), nodesWith(consensusLeads)) }

// withoutStandbys removes the series of the replicas whose metric leads is 0. Their values are 0 or outdated.
func withoutStandbys(metric, leads string) string {
	return metric + " unless" + sameProcess + leads + " == 0"
}

// ofLeader returns a metric of which more is better, from the leader of each node. A node without a leader must not
// vanish, so it has the value of its best standby.
func ofLeader(metric, leads string, by ...string) string {
	return firstOf(lowest(withoutStandbys(metric, leads), by...), highest(metric, by...))
}

// synced returns 1 for each node that has a leader which is synced, and 0 for the other nodes.
func synced() string {
	const metric = "smeshery_consensus_synced"
	return firstOf(lowest(withoutStandbys(metric, consensusLeads)), "0 * "+nodesWith(metric))
}

func clockLayer() string { return highest("smeshery_consensus_clock_layer") }

func appliedLayer() string { return ofLeader("smeshery_state_applied_layer", stateLeads) }

func peers() string { return ofLeader("smeshery_gossip_peers", gossipLeads) }

// behindClock returns by how much a layer of each node is behind the clock of that node.
func behindClock(layer string) string { return "clamp_min(" + clockLayer() + " - " + layer + ", 0)" }

// unknown is the value of a summary if one of its nodes has no value.
const unknown = "-1"

// worstHighest returns one value for all selected nodes, from an expression of which less is better.
func worstHighest(perNode string) string { return firstOf(anyUnknown(perNode), "max("+perNode+")") }

// worstLowest returns one value for all selected nodes, from an expression of which more is better.
func worstLowest(perNode string) string { return firstOf(anyUnknown(perNode), "min("+perNode+")") }

// anyUnknown returns unknown if a node of the selected time range has no series in an expression.
func anyUnknown(perNode string) string {
	all := firstOf(scrapedNodes(), missingNodes("$__range"))
	return unknown + " * max" + except(all, perNode)
}
