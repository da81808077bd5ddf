package monitoring

import "time"

// epoch is the duration of an epoch.
const epoch = "max by (network) (smeshery_consensus_epoch_layers * smeshery_consensus_layer_duration_seconds)"

func identityAlerts() Group {
	return Group{Name: "identities", Title: "Identities", Alerts: []Alert{
		{
			Name: "GuardRefusal", Severity: Critical,
			Expr:       `sum by (network, slot) (` + rises(`smeshery_activation_signatures_total{outcome="refused"}`, "10m") + `) > 0`,
			Summary:    "The guard refused {{ $value | humanize }} signatures of kind {{ $labels.slot }}",
			Meaning:    "A second, different signature was requested for a slot. Signing it would have been equivocation, for which the network cancels the identity. The cause is a bug, a restored database, or a quarantine.",
			Diagnosis:  "The table `activation.audit` for outcome, slot and identity; logs with `not signed` and the reason (`conflict` or `quarantine`); whether consensus runs twice, or a backup was restored.",
			Resolution: "In quarantine: wait until the slots have passed. Otherwise back up logs and database, and report it. Do not delete rows of `signed_slots`, do not move keys to another database.",
		},
		{
			Name: "SigningSuspended", Severity: Critical,
			Expr:       `max by (network, instance) (smeshery_activation_signing_suspended) > 0`,
			Summary:    "Signing is suspended: the node may be a copy of another one",
			Meaning:    "The directory of keys and the database do not match: one of them was copied, moved or restored. If the original is running, or has signed since, signing here would be equivocation.",
			Diagnosis:  "Logs `signing suspended` with what differs; whether another node has these keys.",
			Resolution: "Make sure that no other copy will ever start again, then run `smeshery identity quarantine --data-dir DATA_DIR`. If the node was stopped and moved, and no copy ran since, add `--moved`: it costs no rewards. See `docs/operations/running.md`, Restoring.",
		},
		{
			Name: "IdentityRetired", Severity: Critical,
			Expr:       `sum by (network, reason) (` + rises(`smeshery_activation_identities_retired_total`, "1h") + `) > 0`,
			Summary:    "{{ $value | humanize }} identities sign nothing any more: {{ $labels.reason }}",
			Meaning:    "`copied`: another node published an ATX with the identity's key, and two nodes with one key cancel it sooner or later. `malicious`: the network has a proof that the identity signed twice, and ignores it for ever.",
			Diagnosis:  "Logs `identity retired` and `smeshery identity list` for the identities; which other nodes have their keys.",
			Resolution: "`copied`: stop the other node for ever, then run `smeshery identity quarantine` here. `malicious`: replace the identity with a new one, and protect its key. In Kubernetes each quarantine retires all `Identity` resources: do not repeat it, but confirm their key transfer (`docs/operations/operator.md`).",
		},
		{
			Name: "SigningWithoutLease", For: time.Minute, Severity: Warning,
			Expr:       `sum by (network) (` + rises(`smeshery_activation_signatures_total{outcome="not_held"}`, "10m") + `) > 5`,
			Summary:    "Signatures were requested from a process without the identity's lease",
			Meaning:    "This happens once after a change of leases. If it continues, the caller uses outdated rows.",
			Diagnosis:  "Leases on dashboard Identities; logs of consensus for identities and their holders.",
			Resolution: "See LeaseFlapping. Restart consensus if it still calls an activation that has stopped.",
		},
		{
			Name: "RegistrationMissing", Severity: Critical,
			Expr:       "min by (network) (smeshery_activation_registration_closes_seconds) < on (network) (0.01 * " + epoch + ")\nand on (network) (sum by (network) (smeshery_activation_identity_steps{step=\"registering\"}) > 0)",
			Summary:    "An identity is not registered with any PoET and its round begins in {{ $value | humanizeDuration }}",
			Meaning:    "Without a registration before the round begins, the identity has no ATX for the following epoch, and no rewards.",
			Diagnosis:  "Requests to PoETs on dashboard Identities; `smeshery identity list` for the identity and its note; logs `not registered`.",
			Resolution: "Check that this machine can reach the PoETs (`/v1/info`). Add another PoET to the configuration and restart activation, which resumes from the database.",
		},
		{
			Name: "ATXNotPublished", Severity: Critical,
			Expr:       "min by (network) (smeshery_activation_publish_ends_seconds) < on (network) (0.1 * " + epoch + ")",
			Summary:    "An identity has {{ $value | humanizeDuration }} left to publish its ATX",
			Meaning:    "An ATX that is not published before its epoch ends is lost, and with it the rewards of the next epoch.",
			Diagnosis:  "Steps on dashboard Identities: waiting for a PoET (see PoetUnreachable), proving (see TaskWithoutWorker, TaskStalled), publishing.",
			Resolution: "Fix the current step. More or faster workers shorten proving; any worker with the data's disk can run the task.",
		},
		{
			Name: "ATXMissed", Severity: Critical,
			Expr:       `sum by (network) (` + rises(`smeshery_activation_rounds_failed_total{reason="expired"}`, "1h") + `) > 0`,
			Summary:    "{{ $value | humanize }} identities missed the deadline of their ATX",
			Meaning:    "These identities have no ATX for the epoch, so they do not participate in it. They retry for the next one.",
			Diagnosis:  "Logs `ATX attempt failed` with the identity and the reason.",
			Resolution: "The epoch is lost. Fix the cause before the next round begins.",
		},
		{
			Name: "PoetUnreachable", For: time.Minute, Severity: Warning,
			Expr:       `sum by (network) (` + rises(`smeshery_activation_poet_requests_total{outcome="failed"}`, "10m") + `) > 0`,
			Summary:    "{{ $value | humanize }} requests to PoETs failed after all retries",
			Meaning:    "A PoET is unavailable, refuses requests, or has another phase shift. If other PoETs are available, this costs nothing.",
			Diagnosis:  "Logs `not registered` and `no proof` with PoET and reason; the PoET's `/v1/info`.",
			Resolution: "For a PoET of your own see dashboard PoET. Otherwise contact its operator, and configure another one before the round begins.",
		},
	}}
}

func workAlerts() Group {
	return Group{Name: "post", Title: "PoST work", Alerts: []Alert{
		{
			Name: "TaskWithoutWorker", For: 2 * time.Minute, Severity: Critical,
			Expr: "(max by (network, kind) (smeshery_activation_tasks_oldest_seconds{state=\"waiting\"}) > 120)\n" +
				"unless on (network, kind) (max by (network, kind) (smeshery_activation_tasks_open{state=\"running\"}) > 0)",
			Summary:    "Tasks of kind {{ $labels.kind }} have waited {{ $value | humanizeDuration }} without a worker",
			Meaning:    "No worker for this kind is running, or none has the disk with the data. Proofs for ATXs have a hard deadline.",
			Diagnosis:  "Dashboard PoST work; whether workers are connected, and which disks they report (`activation.spaces`).",
			Resolution: "Start a worker on the machine with the data; in a cluster check the pool's scaling and node selectors.",
		},
		{
			Name: "PostDataUnavailable", For: 2 * time.Minute, Severity: Critical,
			Expr:       "max by (network) (smeshery_activation_post_data_unavailable) > 0",
			Summary:    "The PoST data of {{ $value | humanize }} identities is missing or damaged",
			Meaning:    "Existing data is not available: a disk is not mounted, a directory was moved, a file is truncated or belongs to other data. It is not initialized again automatically. The identities cannot prove, and will lose their next ATX.",
			Diagnosis:  "`smeshery identity list --data-dir …` or `activation.steps`, `activation.spaces.trouble` for the directory, the file and the reason; logs `PoST data is not available` and, of post-workers, `data directory is not available`.",
			Resolution: "Mount the disk, or restore the file: the data is used again within seconds, without a restart. If it is permanently lost, `smeshery identity reinitialize NAME.key` initializes the missing part again.",
		},
		{
			Name: "TasksPileUp", For: 10 * time.Minute, Severity: Warning,
			Expr:       "max by (network, kind) (smeshery_activation_tasks_oldest_seconds{state=\"waiting\"}) > on (network) group_left () (0.05 * " + epoch + ")",
			Summary:    "A task of kind {{ $labels.kind }} has waited {{ $value | humanizeDuration }}",
			Meaning:    "Workers are too slow. Proofs must be ready within the cycle gap.",
			Diagnosis:  "Duration of attempts and running tasks on dashboard PoST work.",
			Resolution: "Add workers. Proofs have priority over initialization.",
		},
		{
			Name: "TaskStalled", For: 10 * time.Minute, Severity: Warning,
			Expr: "(sum by (network, kind) (smeshery_activation_tasks_open{state=\"running\"}) > 0)\n" +
				"and on (network, kind) (sum by (network, kind) (changes(smeshery_activation_tasks_done_units[10m])) == 0)",
			Summary:    "Running tasks of kind {{ $labels.kind }} make no progress",
			Meaning:    "The worker sends heartbeats, but makes no progress: its disk or device hangs.",
			Diagnosis:  "The worker's logs and its machine: disk, GPU, throttling.",
			Resolution: "Restart the worker; its task resumes, there or on another worker with the disk.",
		},
		{
			Name: "WorkerLost", Severity: Warning,
			Expr:       `sum by (network, kind) (` + rises(`smeshery_activation_tasks_total{event="lost"}`, "15m") + `) > 0`,
			Summary:    "A worker was lost while it had a task of kind {{ $labels.kind }}",
			Meaning:    "The heartbeats of a worker timed out, so its task was requeued. Late results are discarded.",
			Diagnosis:  "Whether the process is running; its logs; its connection to NATS.",
			Resolution: "Restart it. If it reconnects and is lost again, check the machine and its memory.",
		},
		{
			Name: "TaskFailed", Severity: Warning,
			Expr:       `sum by (network, kind, event) (` + rises(`smeshery_activation_tasks_total{event=~"failed|late"}`, "15m") + `) > 0`,
			Summary:    "Tasks of kind {{ $labels.kind }} ended {{ $labels.event }}",
			Meaning:    "`failed`: no attempt can succeed, for example because the data is damaged. `late`: the deadline has passed.",
			Diagnosis:  "`activation.tasks.error` of the newest failed tasks; the worker's logs.",
			Resolution: "For damaged data run `smeshery post verify`, delete corrupt files, and initialize them again.",
		},
		{
			Name: "PostServiceProofsFailing", Severity: Warning,
			Expr:       `sum by (network, outcome) (` + rises(`smeshery_activation_post_service_proofs_total{outcome!="done"}`, "1h") + `) > 0`,
			Summary:    "Proofs of post-services ended {{ $labels.outcome }}",
			Meaning:    "A post-service disconnected while it was proving, or its proof is invalid.",
			Diagnosis:  "The post-service's log; connected post-services on dashboard PoST work.",
			Resolution: "Restart the post-service; check its data and its version.",
		},
		{
			Name: "PostServiceUnproven", Severity: Warning,
			Expr:       `sum by (network, to) (` + rises("smeshery_activation_post_service_fallbacks_total", "1h") + `) > 0`,
			Summary:    "A post-service returned no proof; the node fell back to another {{ $labels.to }}",
			Meaning:    "Any client of the plain post listener can connect for an identity. This one does not have its data, or is too slow.",
			Diagnosis:  "Logs `post-service did not prove` for the identity; which machines connect to the post listener.",
			Resolution: "If it is not yours, close the plain listener to its network, or use TLS. If it is yours, check its log and its data.",
		},
		{
			Name: "PostServiceUnknown", For: 10 * time.Minute, Severity: Warning,
			Expr:       "sum by (network) (smeshery_activation_unknown_post_services) > 0",
			Summary:    "{{ $value | humanize }} post-services are refused for identities without a key on this node",
			Meaning:    "Their data earns no rewards, since ATXs require the key.",
			Diagnosis:  "`smeshery identity list` shows the identities; logs `post-service refused for an identity without a key`.",
			Resolution: "Add the key files to the node's identities and restart activation, or connect the post-services to the node that has the keys.",
		},
	}}
}

func poetAlerts() Group {
	return Group{Name: "poet", Title: "PoET", Alerts: []Alert{
		{
			Name: "PoetWorkStalled", For: 2 * time.Minute, Severity: Critical,
			Expr:       "(max by (network, instance) (smeshery_poet_leaves) > 0)\nand on (network, instance) (max by (network, instance) (changes(smeshery_poet_leaves[5m])) == 0)",
			Summary:    "The PoET's current round makes no progress",
			Meaning:    "Sequential work has stopped. Every lost minute costs ticks of all members.",
			Diagnosis:  "CPU of the process (one core must be busy), its disk, its logs.",
			Resolution: "Restart it: the round resumes from its last checkpoint. Reserve a core for it.",
		},
		{
			Name: "PoetRequestsFailing", For: time.Minute, Severity: Warning,
			Expr:       `sum by (network, operation) (` + rises(`smeshery_poet_request_seconds_count{status=~"5.."}`, "10m") + `) > 0`,
			Summary:    "The PoET returns internal errors for {{ $labels.operation }}",
			Meaning:    "Members cannot register or fetch proofs.",
			Diagnosis:  "Logs of poet; dashboard Database for its pool.",
			Resolution: "Restore Postgres or add replicas; clients retry until the round begins.",
		},
		{
			Name: "PoetProofMissing", For: time.Minute, Severity: Critical,
			Expr:       "(max by (network) (smeshery_poet_open_round) - 1) - max by (network) (smeshery_poet_work_round) > 1\nand on (network) (max by (network) (smeshery_poet_leaves) > 0)",
			Summary:    "The PoET is {{ $value | humanize }} rounds behind",
			Meaning:    "The PoET is behind its schedule, so proofs miss the deadlines of their members.",
			Diagnosis:  "Logs of poet: `round skipped`, `round lost`, `leader failed; retrying`.",
			Resolution: "Make sure that a process holds the lease (NoLeaseHeld) and has the files of its rounds.",
		},
	}}
}
