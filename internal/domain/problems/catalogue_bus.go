package problems

import "time"

// deniedWindow is longer than the pause between the retries of any service.
const deniedWindow = 2 * time.Minute

var busProblems = []*Problem{
	NATSDown,
	{
		Name: "NATSDeniesAccess", Severity: Critical, Window: deniedWindow,
		// A single denial may be the reply to a request with a forged reply subject.
		Check: rises(metric("*_bus_denied_total"), 2, deniedWindow),
		CanCause: []string{
			"CallsFailing", "OutboxOld", "LayerWorkFailing", "SyncFailing", "WorkFailing", "NetworkSilent",
			"ServiceStarting",
		},
		Logs:    []string{"nats error"},
		Summary: "NATS denies {service} a subject that it needs",
		Meaning: "The accounts of the NATS server are those of another release. The services then cannot call each " +
			"other, and the identities may earn nothing.",
		Diagnosis: "Logs for `nats error`, with the subject; the log of the NATS server.",
		Resolution: "Generate `accounts.conf` again with `smeshery config generate nats-accounts`, and restart the " +
			"NATS servers. With the chart's own server, delete its pod.",
	},
	{
		Name: "QueueDropping", Severity: Warning, Window: 5 * time.Minute,
		Check:   rises(metric("*_bus_queue_dropped_total").by("subject"), 0, 5*time.Minute),
		Summary: "{service} dropped {count} messages of {subject}",
		Meaning: "Gossip messages arrived faster than they were validated, so the oldest were dropped. Required " +
			"objects are fetched later by sync.",
		Diagnosis: "Dashboard Bus: length and age of the queue, request duration; CPU; the peer that floods (logs " +
			"of gossip).",
		Resolution: "Short peaks at the start of an epoch are harmless. If it lasts, give the service more cores, or " +
			"find the peer that floods.",
	},
	{
		Name: "QueueRefusing", For: time.Minute, Severity: Warning, Window: 5 * time.Minute,
		Check:      rises(metric("*_bus_queue_rejected_total").by("subject"), 0, 5*time.Minute),
		Summary:    "{service} returned busy {count} times on {subject}",
		Meaning:    "A queue that must not drop messages is full, so callers must retry.",
		Diagnosis:  "Dashboard Bus: request duration of the subject; dashboard Database of the service.",
		Resolution: "Find out why the handler is slow. Callers retry automatically.",
	},
	{
		Name: "QueueOld", For: time.Minute, Severity: Warning,
		Check:    exceeds(metric("*_bus_queue_oldest_seconds").by("subject"), 15),
		CanCause: []string{"QueueDropping", "QueueRefusing", "CallsFailing"},
		Summary:  "A message has waited {duration} in {subject} of {service}",
		Meaning:  "A handler hangs or is too slow.",
		Diagnosis: "`/debug/pprof/goroutine?debug=2` of the process, if it runs with `--pprof-server`: what the " +
			"handler waits for.",
		Resolution: "Fix the cause; restart the process if the handler does not return.",
	},
	{
		Name: "CallsFailing", For: 2 * time.Minute, Severity: Warning, Window: quietTime,
		Check: keepsRising(
			metric("*_bus_calls_total").by("subject").where("code", "unavailable|internal|late|failed"),
			5, 5*time.Minute),
		CanCause:   []string{"ApiErrors"},
		Summary:    "Calls of {service} to {subject} fail",
		Meaning:    "There are no responders for the subject, or its owner fails.",
		Diagnosis:  "`/readyz` and logs of the subject's owner; NATS.",
		Resolution: "Restart the service with whose name the subject begins, or fix the reason in its log.",
	},
	{
		Name: "HandlerPanicked", Severity: Critical, Window: 15 * time.Minute,
		Check:      rises(metric("*_bus_panics_total").by("subject"), 0, 15*time.Minute),
		CanCause:   []string{"CallsFailing"},
		Summary:    "A handler of {subject} in {service} panicked",
		Meaning:    "A bug. The request failed with `internal`; the process keeps running.",
		Diagnosis:  "The log with the stack.",
		Resolution: "Report it with the log. If a message of a peer triggers it, block the peer.",
	},
	{
		Name: "GossipBacklog", For: time.Minute, Severity: Critical,
		Check:    exceeds(metric("gossip_stream_oldest_seconds").by("stream").where("stream", "GOSSIP_.*"), 60),
		CanCause: []string{"VoteExpired", "ProposalsRefused"},
		Summary:  "Messages have waited {duration} to be published",
		Meaning:  "Messages of this node are not published: proposals and votes are lost, ATXs are delayed.",
		Diagnosis: "Dashboard Network, local messages by outcome (`retried`: the network did not accept them); logs " +
			"of gossip.",
		Resolution: "Restart gossip, or restore its network.",
	},
	ClockWrong,
	{
		Name: "VoteExpired", Severity: Warning, Window: 15 * time.Minute,
		Check: rises(
			metric("gossip_local_messages_total").by("topic").where("outcome", "expired"),
			0, 15*time.Minute),
		CanCause:  []string{"HareFailed"},
		Summary:   "Votes on {subject} expired before they were published",
		Meaning:   "Gossip received them after their round: the layer or the beacon was decided without them.",
		Diagnosis: "Logs of gossip for `vote expired`, with its age; dashboard Bus, streams.",
		Resolution: "Nothing, if the node had no peers or a NATS server has just failed. If it recurs, restart " +
			"gossip; see GossipBacklog.",
	},
	{
		Name: "OutboxOld", For: 30 * time.Second, Severity: Critical,
		Check:      exceeds(metric("*_outbox_oldest_seconds"), 30),
		Logs:       []string{"publishing the outbox failed; retrying"},
		Summary:    "A message has waited {duration} in the outbox of {service}",
		Meaning:    "Committed messages are not published: the stream is unavailable, or rejects a row.",
		Diagnosis:  "Logs `publishing the outbox failed` and `outbox messages rejected`; NATS and its disk.",
		Resolution: "Restore NATS. Nothing is lost: rows are published in order afterwards.",
	},
}

// Problems that the gateway finds, or refers to.
var (
	NATSDown = &Problem{
		Name: "NATSDown", For: 30 * time.Second, Severity: Critical,
		CanCause: []string{"ProcessUnable", "ServiceStarting"},
		Summary:  "NATS cannot be reached",
		Meaning: "Services cannot call each other: nothing is signed, applied or published. The status lacks the " +
			"problems that other processes find.",
		Diagnosis:  "The server's log and `/healthz`; network and credentials.",
		Resolution: "Restore it. Services reconnect automatically.",
		Advice:     adviseOnNATS,
	}
	ClockWrong = &Problem{
		Name: "ClockWrong", Severity: Critical,
		Check: func(m Metrics) Values {
			return m.Value(metric("*_clock_offset_seconds")).abs().above(2)
		},
		CanCause: []string{
			"ClockBehindHistory", "NetworkSilent", "BallotsRefused", "LayersMissed", "ProposalsLate", "VoteExpired",
			"WorkerLost", "PoetFailing", "PoetProofMissing", "PoetWorkStalled", "ProofsLate", "DiskTooSlow",
		},
		Summary: "The clock differs by {duration} from the clocks of the peers",
		Meaning: "Proposals and votes are too early or too late for other nodes. With more than 10 s, the node is " +
			"not synced: it processes no layer and deletes nothing. If three or more peers answer, it stops " +
			"after four and a half hours of that.",
		Diagnosis: "`timedatectl`, or `chronyc tracking`; dashboard Network, clock; logs of gossip for `local clock " +
			"differs`.",
		Resolution: "Synchronise the clocks of all machines of the node with NTP. The node then continues by " +
			"itself. If the node has only one peer, check the clock of that peer too.",
		Advice: adviseOnClock,
	}
)
