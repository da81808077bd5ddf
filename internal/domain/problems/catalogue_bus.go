package problems

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/errclass"
)

// deniedWindow is longer than the pause between the retries of any service.
const deniedWindow = 2 * time.Minute

// ClockDiffers is the symptom of ClockWrong that both a process and the gateway observe.
const ClockDiffers = "The clock differs by {duration} from the clocks of the peers"

var busProblems = []*Problem{
	NATSDown,
	NATSDeniesAccess,
	{
		Name: "HandlerPanicked", Severity: Critical, Window: 15 * time.Minute,
		Check: anyOf(
			symptom("A handler of {subject} in {service} panicked",
				rises(metric("*_bus_panics_total").by("subject"), 0, 15*time.Minute)),
			symptom("A handler of the API panicked",
				rises(metric("api_gateway_panics_total"), 0, 15*time.Minute)),
		),
		CanCause:   []string{"RequestsFailing"},
		Meaning:    "A bug. The request failed with `internal`; the process keeps running.",
		Diagnosis:  "The log with the stack.",
		Resolution: "Report it with the log. If a message of a peer triggers it, block the peer.",
	},
	ClockWrong,
	{
		Name: "MessagesStuck", For: time.Minute, Severity: Critical,
		Check: anyOf(
			symptom("A message has waited {duration} in the outbox of {service}",
				exceeds(metric("*_outbox_oldest_seconds"), 30)),
			symptom("Messages have waited {duration} to be published",
				exceeds(metric("gossip_stream_oldest_seconds").by("stream").where("stream", "GOSSIP_.*"), 60)),
		),
		Latency:  time.Minute,
		CanCause: []string{"Overloaded"},
		Logs: []string{
			"publishing the outbox failed; retrying", "outbox messages rejected; they stay",
			"restoring streams failed", "reading the stream of events failed; retrying",
		},
		Meaning: "Messages of this node are not published, to NATS or to the network. Proposals and votes are lost, " +
			"and all others are delayed.",
		Diagnosis: "Logs `publishing the outbox failed` and `outbox messages rejected`; NATS and its disk; " +
			"dashboard Network, local messages by outcome.",
		Resolution: "Correct the error in the log of that service. The messages are then published in order.",
	},
}

// Problems that the gateway finds, or refers to.
var (
	NATSDown = &Problem{
		Name: "NATSDown", For: 30 * time.Second, Severity: Critical,
		CanCause: []string{"NATSDeniesAccess", "ProcessUnable", "ServiceStarting", "WorkerLost"},
		Summary:  "The node cannot use NATS",
		Refines:  errclass.Refused,
		Meaning: "Services cannot call each other: nothing is signed, applied or published. The status lacks the " +
			"problems that other processes find.",
		Diagnosis:  "The server's log and `/healthz`; network and credentials.",
		Resolution: "Restore it. Services reconnect automatically.",
		Advice:     adviseOnNATS,
	}
	NATSDeniesAccess = &Problem{
		Name: "NATSDeniesAccess", Severity: Critical, Window: deniedWindow,
		// A single denial may be the reply to a request with a forged reply subject.
		Check: symptom("NATS denies {service} a subject that it needs",
			rises(metric("*_bus_denied_total"), 2, deniedWindow)),
		Latency: deniedWindow,
		CanCause: []string{
			"RequestsFailing", "MessagesStuck", "LayerWorkFailing", "WorkFailing", "NodeIsolated", "ServiceStarting",
			"WorkerLost",
		},
		Logs:    []string{"nats error"},
		Refines: errclass.Privilege,
		Meaning: "The accounts of the NATS server lack a permission that this release needs. The services then " +
			"cannot call each other, and the identities may earn nothing.",
		Diagnosis: "Logs for `nats error`, with the subject; the log of the NATS server.",
		Resolution: "Generate `accounts.conf` again with `smeshery config generate nats-accounts`, and restart the " +
			"NATS servers. With the chart's own server, delete its pod.",
	}
	ClockWrong = &Problem{
		Name: "ClockWrong", Severity: Critical,
		Check:    symptom(ClockDiffers, clockOffset),
		CanCause: []string{"NodeIsolated", "WorkerLost", "PoetStopped", "ProofsLate", "DiskTooSlow"},
		Meaning: "Proposals and votes are too early or too late for other nodes. With more than 10 s, the node is " +
			"not synced: it processes no layer and deletes nothing. If three or more peers answer, it stops " +
			"after four and a half hours of that.",
		Diagnosis: "`timedatectl`, or `chronyc tracking`; dashboard Network, clock; logs of gossip for `local clock " +
			"differs`.",
		Resolution: "Synchronise the clocks of all machines of the node with NTP, and check the clock of its peer " +
			"if it has only one. The node then continues by itself. If it has made blocks in the future, it waits " +
			"until their time.",
		Advice: adviseOnClock,
	}
)

func clockOffset(m Metrics) Values {
	return m.Value(metric("*_clock_offset_seconds")).abs().above(2)
}
