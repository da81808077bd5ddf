package problems

// UpgradeNeeded can rest on the claims of peers. So it is never critical, and explains no other problem
// (docs/design/consensus.md).
var UpgradeNeeded = &Problem{
	Name: "UpgradeNeeded", Severity: Warning,
	Meaning: "The network is switching to a rule version that this release does not support, or peers announce a " +
		"switch that is missing from this node's network config. A node that misses a switch forks off the network, " +
		"and its balances and rewards then differ from the network's.",
	Diagnosis: "`smeshery peers` shows the rule schedule of each peer whose schedule differs. Peers can lie, so " +
		"compare it with the current network config.",
	Resolution: "Get the current network config from the network's founder, and restart the node with that file and " +
		"a release that supports its `rule-versions`. Do that before the epoch that precedes the switch. If it is " +
		"too late, follow \"After a missed switch\" in `docs/operations/networks.md`. If the config is current and " +
		"the release supports its versions, the peers are wrong and no action is needed.",
}
