package problems

import "time"

const (
	// RegistrationShare is the share of an epoch that is left for a registration, for ATXAtRisk.
	RegistrationShare = 0.01
	// StuckShare is the share of its cycle gap after which an identity must be proving, for ATXAtRisk.
	StuckShare = 0.25
)

var identitiesProblems = []*Problem{
	GuardRefusal,
	SigningHalted,
	EvidenceMissing,
	ChainBroken,
	IdentityMalicious,
	{
		Name: "RecordsRepaired", Severity: Warning, Window: 15 * time.Minute,
		Check: anyOf(
			symptom("{count} signing records were repaired from their other copy",
				rises(metric("activation_signing_records_repaired_total"), 0, 10*time.Minute)),
			symptom("State had lost {count} applied layers, which were applied again",
				rises(metric("consensus_layers_lost_total"), 0, 15*time.Minute)),
		),
		Meaning: "Postgres or the file beside the keys had lost records, as after a restore, a failover that lost " +
			"commits, or a crash while signing. The node had another copy, so nothing was signed twice.",
		Diagnosis: "Logs `signing records repaired` and `state lost layers that it had applied`; whether all " +
			"replicas use the same database.",
		Resolution: "Nothing, if you know the cause. Never restore both copies of the signing records: see " +
			"`docs/concepts/signing.md`.",
	},
	KeyFileLost,
	KeyFileInvalid,
	KeyMissing,
	IdleKeyMissing,
	KeyNotCopied,
	KeyNotBackedUp,
	SmeshingStopped,
	StepFailing,
	ATXAtRisk,
	ATXMissed,
	PoetFailing,
	PoetMismatch,
	ScheduleUnknown,
	WrongCommitment,
	{
		Name: "PostDataSizeDiffers", For: time.Minute, Severity: Warning, Partial: true,
		Check:   exceeds(metric("activation_post_data_other_size"), 0),
		Summary: "The PoST data of {count} identities is larger than requested, or smaller than before",
		Meaning: "Their options, `smeshing-opts-numunits` or `StartSmeshing` have fewer units than their data, " +
			"or than an unfinished growth has written. " +
			"No setting deletes labels, so the identities smesh with the data that they have. " +
			"Or their data is missing or damaged, and they use a smaller copy.",
		Diagnosis:  "`smeshery identity list` has the units of the data, and the bytes beyond them.",
		Resolution: "Set the size that the data has, or choose another one with `smeshery identity units`.",
	},
}

// Problems that the gateway finds, or refers to.
var (
	GuardRefusal = &Problem{
		Name: "GuardRefusal", Severity: Critical, Partial: true, Window: 10 * time.Minute,
		CanCause: []string{"EligibilitiesLost"},
		Summary:  "The guard refused {count} signatures of kind {subject}",
		Meaning: "A second, different signature was requested for a slot. Signing it would have been " +
			"equivocation, for which the network cancels the identity. The cause is a bug or a restored database.",
		Diagnosis: "The table `activation.audit` for outcome, slot and identity; logs with `not signed`; whether " +
			"consensus runs twice, or a backup was restored.",
		Resolution: "After a restore, nothing: the slot is lost. Otherwise back up logs and database, and report it.",
	}
	SigningHalted = &Problem{
		Name: "SigningHalted", Severity: Critical, Partial: true,
		CanCause: []string{"StepFailing", "LayersBehind", "BeaconMissing"},
		Summary:  "{count} identities are halted, because another node may sign for them: {subject}",
		Meaning: "`other_signer`: the network has a signature that this node has no record of. `copied`: keys and " +
			"database were both copied, moved or restored. `suspected_clone`: another node signs for some identity " +
			"of this node, and may have all its keys. Two nodes with one key cancel the identity for ever.",
		Diagnosis: "`smeshery identity list --state halted`; the rows `witnessed` of the table `activation.audit`; " +
			"which other nodes have the keys.",
		Resolution: "Stop every other node with these keys for ever. Then stop this node and run `smeshery identity " +
			"resume --all`, or confirm the key transfer of an `Identity`. See `docs/concepts/signing.md`.",
	}
	EvidenceMissing = &Problem{
		Name: "EvidenceMissing", For: 2 * time.Minute, Severity: Critical, Partial: true, Transient: true,
		CanCause: []string{"StepFailing", "LayersBehind", "DutyFailed"},
		Summary:  "{count} identities are listening, and wait for a peer that is in the network",
		Meaning: "The records of these identities may lack an ATX, and a second one would cancel them. Only a peer " +
			"with recent ballots of other nodes can show that the network has no such ATX. No peer of this node " +
			"has any, or all such peers have pruned an epoch that the node has synced without them.",
		Diagnosis: "`smeshery peers`; whether another node of the network has blocks in the last layers; logs " +
			"with `no witness has this epoch`.",
		Resolution: "Connect the node to the network, and to a peer that keeps that epoch. Only if the whole network " +
			"has stopped, has no identities of other nodes, or has no such peer: stop this node, and run " +
			"`smeshery identity resume --all --network-stopped`.",
	}
	ChainBroken = &Problem{
		Name: "ChainBroken", Severity: Critical, Partial: true,
		CanCause: []string{"ATXMissed"},
		Summary:  "{count} identities are halted, because the network lacks their last ATX",
		Meaning: "The identity has signed an ATX that neither this node nor its peers have, usually because a " +
			"checkpoint lacks it. An ATX on an older predecessor would let anybody who has the lost ATX cancel the " +
			"identity, so it publishes none. `smeshery identity resume` does not change that.",
		Diagnosis: "`smeshery identity list --state halted` names the epoch of the ATX; logs with `preserved`.",
		Resolution: "Bring the ATX back: import the identity's go-spacemesh directory again, connect to a peer that " +
			"has the ATX, or restore a database that has it and recover with `recovery.preserve-own-atx`. The " +
			"identity then continues by itself. See `docs/concepts/signing.md`.",
	}
	IdentityMalicious = &Problem{
		Name: "IdentityMalicious", Severity: Critical, Partial: true,
		CanCause:   []string{"LayersBehind"},
		Summary:    "{count} identities are proven malicious",
		Meaning:    "The network has a proof that the identity signed twice, and ignores it for ever.",
		Diagnosis:  "Logs `identity retired` and `smeshery identity list`; which other nodes have the keys.",
		Resolution: "Replace the identity with a new one, and protect its key.",
	}
	KeyFileLost = &Problem{
		Name: "KeyFileLost", Severity: Critical, Partial: true,
		Check:   exceeds(metric("activation_key_files_lost"), 0),
		Logs:    []string{"keys are only in memory"},
		Summary: "{count} identities have no key file, so a restart would lose the key",
		Meaning: "The file was deleted, replaced or damaged, or the node can no longer read it. The node still has " +
			"the key in memory, and signs with it.",
		Diagnosis: "The status and the log `keys are only in memory` name the files.",
		Resolution: "Do not restart the node. Run `smeshery identity save-keys`, which writes the keys from memory " +
			"into their directory. If you have removed a key on purpose, retire it with `smeshery identity export`.",
	}
	KeyFileInvalid = &Problem{
		Name: "KeyFileInvalid", Severity: Critical, Partial: true,
		Check:   exceeds(metric("activation_key_files_invalid"), 0),
		Logs:    []string{"key directory is invalid"},
		Summary: "The node would not start again with its directory of keys",
		Meaning: "A file NAME.key is no key, cannot be read, is open to other users, or has the same key as another " +
			"file. The node goes on working, but it starts only if all key files are valid.",
		Diagnosis: "The status and the log `key directory is invalid` name the files and their faults.",
		Resolution: "Run `smeshery identity save-keys`, which repairs the files of the keys that the node uses. " +
			"Correct any other file that the error names, or move it out of the directory.",
	}
	KeyMissing = &Problem{
		Name: "KeyMissing", For: 2 * time.Minute, Severity: Critical, Partial: true,
		CanCause:  []string{"IdentityWithoutLease", "ATXMissed", "LayersBehind"},
		Summary:   "{count} identities have no key on this node",
		Meaning:   "These identities have weight in this epoch, but they sign nothing and earn nothing.",
		Diagnosis: "The identities in the state `no_key`; the key files of each process of activation.",
		Resolution: "Restore the key files, and restart activation. To give an identity up, export it before its key " +
			"is removed.",
		Advice: adviseOnMissingKey,
	}
	IdleKeyMissing = &Problem{
		Name: "IdleKeyMissing", For: 10 * time.Minute, Severity: Warning, Partial: true,
		CanCause:  []string{"ATXMissed"},
		Summary:   "{count} identities have no key on this node, and no weight in this epoch",
		Meaning:   "These identities build no ATXs, so they earn nothing in the coming epochs.",
		Diagnosis: "As for KeyMissing.",
		Resolution: "Restore the key files, and restart activation. To give an identity up, export it before its key " +
			"is removed.",
		Advice: adviseOnMissingKey,
	}
	KeyNotCopied = &Problem{
		Name: "KeyNotCopied", For: 10 * time.Minute, Severity: Warning, Partial: true, Transient: true,
		Logs:    []string{"copying keys between replicas failed; retrying"},
		Summary: "A replica of activation lacks the keys of {count} identities",
		Meaning: "That replica cannot take over these identities, and cannot back them up.",
		Diagnosis: "Logs `copying keys between replicas failed`; whether all replicas have the same " +
			"`key-transfer-secret-file`.",
		Resolution: "Correct what the log `copying keys between replicas failed` names. Delete no directory of " +
			"keys while this problem lasts.",
	}
	KeyNotBackedUp = &Problem{
		Name: "KeyNotBackedUp", For: 10 * time.Minute, Severity: Warning, Transient: true,
		Logs:    []string{"backup failed; retrying"},
		Summary: "{count} identities have no recent backup",
		Meaning: "PoST data is worthless without its key. A backup counts for three intervals after the node has " +
			"written it and read it back. Without a destination for backups, only standalone nodes, the public test " +
			"network and networks of the preset `fastnet` with short epochs do not have this problem.",
		Diagnosis: "The error in the status; logs `backup failed` of activation. The problem is a notice only if " +
			"the last backup has succeeded.",
		Resolution: "Run `smeshery identity backup create`, and remove the cause of its error. The node needs a " +
			"destination and a recipient for its backups: see `docs/operations/backups.md`.",
	}
	SmeshingStopped = &Problem{
		Name: "SmeshingStopped", For: 10 * time.Minute, Severity: Warning, Partial: true,
		CanCause: []string{"ATXMissed"},
		Summary:  "Smeshing is stopped",
		Meaning: "The node has PoST data, but stopped identities build no ATXs, so they earn nothing in the " +
			"coming epochs.",
		Diagnosis: "The audit shows who stopped it; otherwise the setting `smeshing-start` is off.",
		Resolution: "Start smeshing with `smeshery node start-smeshing` before the registration closes. To start it " +
			"at each start of the node, set `--smeshing-start`.",
	}
	WrongCommitment = &Problem{
		Name: "WrongCommitment", Severity: Critical, Partial: true,
		CanCause: []string{"StepFailing"},
		Summary:  "The PoST data of {count} identities contradicts their first ATX",
		Meaning: "An identity is bound for ever to the commitment of its first ATX. The network rejects all proofs " +
			"of data with another commitment, so it is useless to complete or to keep such data.",
		Diagnosis: "`smeshery identity list` shows both commitments; logs `PoST data has the wrong commitment`.",
		Resolution: "Bring the identity's original data. If it is lost, remove the wrong data from its disk, and run " +
			"`smeshery identity initialize NAME.key`, which uses the commitment of the first ATX.",
	}
	StepFailing = &Problem{
		Name: "StepFailing", For: time.Minute, Severity: Warning, Partial: true, Transient: true,
		CanCause: []string{"ATXAtRisk"},
		Logs:     []string{"ATX attempt failed; retrying"},
		Summary:  "{count} identities do not advance towards the next ATX",
		Meaning:  "A step towards the next ATX fails and is retried, or has lasted for a whole epoch.",
		Diagnosis: "`smeshery identity list` shows the step and its error. `waiting_for_data` means that no " +
			"post-service and no disk has the PoST data.",
		Resolution: "Correct what the error names before the identity's next deadline. The step is retried " +
			"by itself.",
	}
	ScheduleUnknown = &Problem{
		Name: "ScheduleUnknown", Severity: Warning, Partial: true,
		Summary: "The PoET schedule of {count} identities is not configured",
		Meaning: "Their schedule was renamed or removed. They finish their pending ATXs, and the node chooses a " +
			"schedule for them as for `auto`.",
		Diagnosis: "`smeshery node schedules` for the configured schedules; `smeshery identity list` for the " +
			"identities and their notes.",
		Resolution: "Add the schedule to `smeshery.poet-schedules` again, or choose another one with " +
			"`smeshery identity schedule`.",
	}
	ATXAtRisk = &Problem{
		Name: "ATXAtRisk", Severity: Critical, Partial: true,
		CanCause: []string{"ATXMissed"},
		Meaning: "An identity is not registered shortly before its round, or does not advance in its cycle gap. A " +
			"missed round, or an ATX after the gap, costs the rewards of one epoch. If the epoch ends without the " +
			"ATX, two are lost.",
		Diagnosis: "Steps and requests to PoETs on dashboard Identities.",
		Resolution: "`smeshery identity list` shows the step at which it is, and its error. A schedule with a later " +
			"phase saves the epoch, as long as its registration is open.",
	}
	ATXMissed = &Problem{
		Name: "ATXMissed", Severity: Warning, Partial: true, Window: 2 * mainnetEpoch,
		CanCause: []string{"LayersBehind", "BeaconAtRisk"},
		Summary:  "{count} identities missed the deadline of their ATX",
		Meaning: "These identities have no ATX for the epoch, so they do not participate in it. They retry for " +
			"the next one.",
		Diagnosis: "Logs `ATX attempt failed` with the identity and the reason.",
		Resolution: "That epoch cannot be saved, and the identities try again for the next one. Find out why " +
			"they failed: `smeshery identity info` shows the history of each.",
	}
	PoetFailing = &Problem{
		Name: "PoetFailing", For: time.Minute, Severity: Warning, Partial: true,
		Check:    exceeds(metric("activation_poet_failing_identities").by("poet", "reason"), 0),
		CanCause: []string{"StepFailing"},
		Logs:     []string{"PoET request failed"},
		Summary:  "A PoET fails for {count} identities: {subject}",
		Meaning: "The PoET has not accepted their registrations, or has not returned a valid proof for them. Another " +
			"PoET is enough for an ATX, but the identities then depend on it, and its proof may have fewer ticks.",
		Diagnosis: "Logs `PoET request failed` with the PoET and the full error; the PoET's `/v1/info`.",
		Resolution: "Compare the error with what the PoET's `/v1/info` returns to this machine, also through a " +
			"proxy that the environment names. If the PoET is not yours, contact its operator, or add another PoET " +
			"to its schedule. The problem ends with the next request that succeeds.",
	}
	PoetMismatch = &Problem{
		Name: "PoetMismatch", Severity: Warning, Partial: true,
		Check:    exceeds(metric("activation_poet_mismatch").by("poet", "setting"), 0),
		CanCause: []string{"PoetFailing"},
		Summary:  "A PoET states other times than its schedule has: {subject}",
		Meaning: "With another phase shift, no identity registers with this PoET. With another cycle gap they do, " +
			"but its proof comes at another time than the node expects, so that its forecasts are wrong.",
		Diagnosis: "Logs `PoET does not match its schedule` with both values; the PoET's `/v1/info`.",
		Resolution: "Set `phase-shift` and `cycle-gap` as the PoET states them, or move the PoET to a schedule of " +
			"its own in `smeshery.poet-schedules`. Then restart the node.",
	}
)
