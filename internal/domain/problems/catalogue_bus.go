package problems

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/health"
)

// ClockDiffers is the symptom of ClockWrong that both a process and the gateway observe.
const ClockDiffers = "The clock is {duration} off from the peers' clocks"

var busProblems = []*Problem{
	NATSDown,
	NATSDeniesAccess,
	{
		Name: "HandlerPanicked", Severity: Critical, Event: true,
		Code:       health.HandlerPanicked,
		Summary:    "The {subject} handler in {service} panicked",
		CanCause:   []string{"RequestsFailing"},
		Meaning:    "This is a bug. The request failed with `internal`, and the process keeps running.",
		Diagnosis:  "The log has the stack trace.",
		Resolution: "Report it and attach the log. If a peer's message triggers it, block that peer.",
	},
	ClockWrong,
	{
		// It is a notice, unless the clock keeps jumping.
		Name: "ClockJumped", For: time.Hour, Severity: Warning, Transient: true, Event: true,
		Code:     health.ClockJumped,
		CanCause: []string{"Overloaded", "StateReverted", "ATXMissed"},
		Meaning: "The machine's clock was changed, or the machine was suspended. The layers that the clock skipped " +
			"have no proposals from this node, and layers that it processed too early are processed again.",
		Diagnosis: "Check `timedatectl` and the log of the NTP client. Search the consensus log for `local clock " +
			"was ahead`.",
		Resolution: "Synchronize the clock with NTP, and do not suspend the machine. The notice clears 15 minutes " +
			"after the last jump.",
	},
	{
		Name: "MessagesStuck", For: time.Minute, Severity: Critical,
		Code:     health.MessagesStuck,
		Summary:  "A message has waited {duration} in the {service} outbox",
		CanCause: []string{"Overloaded"},
		Meaning: "This node's messages do not reach the network, or its events do not reach the API. Proposals and " +
			"votes are lost, and all other messages are delayed.",
		Diagnosis: "Search the logs for `publishing the outbox failed` and `publishing votes or proposals failed`. " +
			"Check gossip and its peers, and local messages by outcome on the Network dashboard.",
		Resolution: "Fix the error in that service's log. The messages are then published in order.",
	},
}

// Problems that the gateway finds, or refers to.
var (
	NATSDown = &Problem{
		Name: "NATSDown", For: 30 * time.Second, Severity: Critical,
		CanCause: []string{"NATSDeniesAccess", "ProcessUnable", "ServiceStarting", "WorkerLost"},
		Summary:  "The node cannot use NATS",
		Refines:  errclass.Refused,
		Meaning: "Services cannot call each other, so nothing is signed, applied or published. Problems found by " +
			"other processes are missing from the status.",
		Diagnosis:  "Check the NATS server's log and `/healthz`, the network and the credentials.",
		Resolution: "Bring NATS back up. Services reconnect automatically.",
		Advice:     adviseOnNATS,
	}
	NATSDeniesAccess = &Problem{
		Name: "NATSDeniesAccess", Severity: Critical, Event: true,
		Code:    health.NATSDeniesAccess,
		Summary: "NATS denies {service} access to a subject it needs",
		CanCause: []string{
			"RequestsFailing", "MessagesStuck", "WorkFailing", "NodeIsolated", "ServiceStarting",
			"WorkerLost",
		},
		Refines: errclass.Privilege,
		Meaning: "The NATS server's accounts lack a permission that this release needs. The services cannot call " +
			"each other, and the identities may earn nothing.",
		Diagnosis: "Search the logs for `nats error`, which names the subject, and check the NATS server's log.",
		Resolution: "Regenerate `accounts.conf` with `smeshery config generate nats-accounts` and restart the NATS " +
			"servers. If you use the chart's own server, delete its pod.",
	}
	ClockWrong = &Problem{
		Name: "ClockWrong", Severity: Critical,
		Code:     health.ClockWrong,
		CanCause: []string{"NodeIsolated", "WorkerLost", "PoetStopped", "ProofsLate", "DiskTooSlow", "ClockJumped"},
		Meaning: "Proposals and votes reach other nodes too early or too late. At an offset above 10 s, the node is " +
			"not synced: it processes no layers and deletes nothing. If three or more peers answer, it stops after " +
			"four and a half hours in that state.",
		Diagnosis: "Run `timedatectl` or `chronyc tracking`. Check the clock on the Network dashboard, and search " +
			"the gossip log for `local clock differs`.",
		Resolution: "Synchronize the clocks of all the node's machines with NTP. If the node has only one peer, " +
			"check that peer's clock too. The node then recovers automatically. If it created blocks for future " +
			"layers, it waits until those layers begin.",
		Advice: adviseOnClock,
	}
)
