package problems

// UpgradeNeeded can rest on the claims of peers. So it is never critical, and explains no other problem
// (docs/design/consensus.md).
var UpgradeNeeded = &Problem{
	Name: "UpgradeNeeded", Severity: Warning,
	Meaning: "The network switches to a version of the rules that this release does not know, or peers claim a " +
		"switch that this node's file lacks. A node that misses a switch leaves the network, and its balances and " +
		"rewards are then not those of the network.",
	Diagnosis: "`smeshery peers` shows the schedule of each peer that has another one. Peers can lie, so compare it " +
		"with the network's current file.",
	Resolution: "Get the network's current file from its founder, and restart the node with that file and with a " +
		"release that knows its `rule-versions`. Do that before the epoch that precedes the switch. If it is too " +
		"late, follow \"After a missed switch\" in `docs/security.md`. If the file is current and the release " +
		"knows its versions, the peers are wrong, and you need not act.",
}
