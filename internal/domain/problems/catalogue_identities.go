package problems

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/health"
)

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
		Name: "RecordsRepaired", Severity: Warning, Event: true,
		Code: health.RecordsRepaired,
		Meaning: "Postgres or the signing journal next to the keys had lost records, for example after a restore, a " +
			"failover that lost commits, or a crash while signing. The node had a second copy, so nothing was signed " +
			"twice.",
		Diagnosis: "Search the logs for `signing records repaired` and `state lost layers that it had applied`. " +
			"Check that all replicas use the same database.",
		Resolution: "No action is needed if you know the cause. Never restore both copies of the signing records: " +
			"see `docs/concepts/signing.md`.",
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
		Code:    health.PostDataSizeDiffers,
		Summary: "The PoST data of {count} {identity|identities} is larger than requested, or smaller than before",
		Meaning: "The identity's options, `smeshing-opts-numunits` or `StartSmeshing` ask for fewer units than its " +
			"data has, or than an unfinished resize has written. No setting deletes labels, so the identity smeshes " +
			"with the data it has. Alternatively, its data is missing or damaged, and it is using a smaller copy.",
		Diagnosis:  "`smeshery identity list` shows the data's units and the excess bytes.",
		Resolution: "Set the size to match the data, or choose another size with `smeshery identity units`.",
	},
}

// Problems that the gateway finds, or refers to.
var (
	GuardRefusal = &Problem{
		Name: "GuardRefusal", Severity: Critical, Partial: true, Event: true,
		CanCause: []string{"EligibilitiesLost"},
		Summary:  "The signing guard refused {count} {subject} {signature|signatures}",
		Meaning: "A second, different signature was requested for a slot. Signing it would have been double signing " +
			"(equivocation), for which the network cancels the identity. The cause is a bug or a restored database.",
		Diagnosis: "The `activation.audit` table has the outcome, slot and identity. Search the logs for `not " +
			"signed`. Check whether consensus is running twice or a backup was restored.",
		Resolution: "After a restore, no action is needed, and the slot is lost. Otherwise back up the logs and the " +
			"database, and report it.",
	}
	SigningHalted = &Problem{
		Name: "SigningHalted", Severity: Critical, Partial: true,
		CanCause: []string{"StepFailing", "LayersBehind", "BeaconMissing"},
		Summary: "{count} {identity is|identities are} halted because another node may be signing for {it|them}: " +
			"{subject}",
		Meaning: "`other_signer`: the network has a signature that this node has no record of. `copied`: the keys " +
			"and the database were both copied, moved or restored. `suspected_clone`: another node is signing for " +
			"one of this node's identities and may have all its keys. Running one key on two nodes gets the identity " +
			"cancelled permanently.",
		Diagnosis: "Run `smeshery identity list --state halted`, and check the `witnessed` rows of the " +
			"`activation.audit` table. Find out which other nodes have the keys.",
		Resolution: "Permanently stop every other node that has these keys. Then stop this node and run `smeshery " +
			"identity resume --all`, or confirm the key transfer of an `Identity`. See `docs/concepts/signing.md`.",
	}
	EvidenceMissing = &Problem{
		Name: "EvidenceMissing", For: 2 * time.Minute, Severity: Critical, Partial: true, Transient: true,
		CanCause: []string{"StepFailing", "LayersBehind", "DutyFailed"},
		Summary: "{count} {identity is|identities are} listening and waiting for a peer that is connected to the " +
			"network",
		Meaning: "These identities' signing records may be missing an ATX, and signing a second one would cancel " +
			"them. Only a peer with recent ballots from other nodes can show that the network has no such ATX. " +
			"Either none of this node's peers has such ballots, or all that do have pruned an epoch that the node " +
			"synced without them.",
		Diagnosis: "Run `smeshery peers`, and search the logs for `no witness has this epoch`. Check whether another " +
			"node in the network has blocks in recent layers.",
		Resolution: "Connect the node to the network and to a peer that still has that epoch. Only if the whole " +
			"network has stopped, has no identities on other nodes, or has no such peer: stop this node and run " +
			"`smeshery identity resume --all --network-stopped`.",
	}
	ChainBroken = &Problem{
		Name: "ChainBroken", Severity: Critical, Partial: true,
		CanCause: []string{"ATXMissed"},
		Summary: "{count} {identity is|identities are} halted because {its|their} last ATX is missing from the " +
			"network",
		Meaning: "The identity has signed an ATX that neither this node nor its peers have, usually because a " +
			"checkpoint omits it. Building on an older ATX would let anyone who has the lost ATX cancel the " +
			"identity, so it publishes no more ATXs. `smeshery identity resume` does not change that.",
		Diagnosis: "`smeshery identity list --state halted` shows the ATX's epoch. Search the logs for `preserved`.",
		Resolution: "Recover the ATX: import the identity's go-spacemesh directory again, connect to a peer that has " +
			"the ATX, or restore a database that has it and recover with `recovery.preserve-own-atx`. The identity " +
			"then resumes automatically. See `docs/concepts/signing.md`.",
	}
	IdentityMalicious = &Problem{
		Name: "IdentityMalicious", Severity: Critical, Partial: true,
		CanCause: []string{"LayersBehind"},
		Summary:  "{count} {identity is|identities are} proven malicious",
		Meaning:  "The network has proof that the identity double-signed, and ignores it permanently.",
		Diagnosis: "Search the logs for `identity retired`, and run `smeshery identity list`. Find out which other " +
			"nodes have the keys.",
		Resolution: "Replace the identity with a new one, and protect its key.",
	}
	KeyFileLost = &Problem{
		Name: "KeyFileLost", Severity: Critical, Partial: true,
		Code:    health.KeyFileLost,
		Summary: "{count} {identity has|identities have} no key file, so a restart would lose the {key|keys}",
		Meaning: "The file was deleted, replaced or damaged, or the node can no longer read it. The node still has " +
			"the key in memory and signs with it.",
		Diagnosis: "The status and the log message `keys are only in memory` name the files.",
		Resolution: "Do not restart the node. Run `smeshery identity save-keys`, which writes the keys from memory " +
			"to the key directory. If you removed a key on purpose, retire it with `smeshery identity export`.",
	}
	KeyFileInvalid = &Problem{
		Name: "KeyFileInvalid", Severity: Critical, Partial: true,
		Code:    health.KeyFileInvalid,
		Summary: "The node would fail to restart because its key directory is invalid",
		Meaning: "A NAME.key file is not a key, is unreadable, is accessible to other users, or holds the same key " +
			"as another file. The node keeps working, but it only starts if all key files are valid.",
		Diagnosis: "The status and the log message `key directory is invalid` name the files and what is wrong with " +
			"them.",
		Resolution: "Run `smeshery identity save-keys`, which repairs the key files that the node uses. Fix any " +
			"other file named in the error, or move it out of the directory.",
	}
	KeyMissing = &Problem{
		Name: "KeyMissing", For: 2 * time.Minute, Severity: Critical, Partial: true,
		CanCause:  []string{"IdentityWithoutLease", "ATXMissed", "LayersBehind"},
		Summary:   "{count} {identity has|identities have} no key on this node",
		Meaning:   "These identities have weight in this epoch, but they sign nothing and earn nothing.",
		Diagnosis: "Check the identities in the `no_key` state, and the key files of each activation process.",
		Resolution: "Restore the key files and restart activation. To give up an identity, export it before you " +
			"remove its key.",
		Advice: adviseOnMissingKey,
	}
	IdleKeyMissing = &Problem{
		Name: "IdleKeyMissing", For: 10 * time.Minute, Severity: Warning, Partial: true,
		CanCause:  []string{"ATXMissed"},
		Summary:   "{count} {identity has|identities have} no key on this node and no weight in this epoch",
		Meaning:   "These identities build no ATXs, so they earn nothing in the coming epochs.",
		Diagnosis: "See KeyMissing.",
		Resolution: "Restore the key files and restart activation. To give up an identity, export it before you " +
			"remove its key.",
		Advice: adviseOnMissingKey,
	}
	KeyNotCopied = &Problem{
		Name: "KeyNotCopied", For: 10 * time.Minute, Severity: Warning, Partial: true, Transient: true,
		Summary: "An activation replica is missing the {key|keys} of {count} {identity|identities}",
		Meaning: "That replica cannot take over these identities or back them up.",
		Diagnosis: "Search the logs for `copying keys between replicas failed`. Check that all replicas have the " +
			"same `key-transfer-secret-file`.",
		Resolution: "Fix the error logged with `copying keys between replicas failed`. Do not delete any key " +
			"directory until this problem clears.",
	}
	KeyNotBackedUp = &Problem{
		Name: "KeyNotBackedUp", For: 10 * time.Minute, Severity: Warning, Transient: true,
		Summary: "{count} {identity has|identities have} no recent backup",
		Meaning: "PoST data is worthless without its key. A backup counts as recent for three backup intervals after " +
			"the node has written it and read it back. Every node without a backup destination has this problem, " +
			"except on standalone networks, the public testnet, and `fastnet` networks with short epochs.",
		Diagnosis: "Check the error in the status, and search the activation log for `backup failed`. The problem is " +
			"a notice only if the last backup succeeded.",
		Resolution: "Run `smeshery identity backup create` and fix the error it reports. The node needs a backup " +
			"destination and a recipient: see `docs/operations/backups.md`.",
	}
	SmeshingStopped = &Problem{
		Name: "SmeshingStopped", For: 10 * time.Minute, Severity: Warning, Partial: true,
		CanCause: []string{"ATXMissed"},
		Summary:  "Smeshing is stopped",
		Meaning: "The node has PoST data, but stopped identities build no ATXs, so they earn nothing in the " +
			"coming epochs.",
		Diagnosis: "The audit log shows who stopped it. If nobody did, the `smeshing-start` setting is off.",
		Resolution: "Run `smeshery node start-smeshing` before registration closes. To start smeshing whenever the " +
			"node starts, set `--smeshing-start`.",
	}
	WrongCommitment = &Problem{
		Name: "WrongCommitment", Severity: Critical, Partial: true,
		CanCause: []string{"StepFailing"},
		Summary:  "The PoST data of {count} {identity|identities} does not match {its|their} first ATX",
		Meaning: "An identity is permanently bound to the commitment of its first ATX. The network rejects all " +
			"proofs from data with a different commitment, so there is no point in completing or keeping such data.",
		Diagnosis: "`smeshery identity list` shows both commitments. Search the logs for `PoST data has the wrong " +
			"commitment`.",
		Resolution: "Restore the identity's original data. If it is lost, remove the wrong data from its disk and " +
			"run `smeshery identity initialize NAME.key`, which uses the commitment of the first ATX.",
	}
	StepFailing = &Problem{
		Name: "StepFailing", For: time.Minute, Severity: Warning, Partial: true, Transient: true,
		CanCause: []string{"ATXAtRisk"},
		Summary:  "{count} {identity is|identities are} making no progress towards the next ATX",
		Meaning:  "A step towards the next ATX keeps failing, or has taken a whole epoch.",
		Diagnosis: "`smeshery identity list` shows the step and its error. `waiting_for_data` means that no " +
			"post-service and no disk has the PoST data.",
		Resolution: "Fix the reported error before the identity's next deadline. The step is retried automatically.",
	}
	ScheduleUnknown = &Problem{
		Name: "ScheduleUnknown", Severity: Warning, Partial: true,
		Summary: "The PoET schedule of {count} {identity|identities} is not configured",
		Meaning: "Their schedule was renamed or removed. They finish their pending ATXs, and the node then chooses a " +
			"schedule for them as it does for `auto`.",
		Diagnosis: "`smeshery node schedules` lists the configured schedules, and `smeshery identity list` shows the " +
			"identities and their notes.",
		Resolution: "Add the schedule back to `smeshery.poet-schedules`, or choose another one with `smeshery " +
			"identity schedule`.",
	}
	ATXAtRisk = &Problem{
		Name: "ATXAtRisk", Severity: Critical, Partial: true,
		CanCause: []string{"ATXMissed"},
		Meaning: "An identity is still not registered shortly before its round, or is making no progress in its " +
			"cycle gap. Missing a round, or publishing the ATX after the gap, costs one epoch of rewards. If the " +
			"epoch ends without the ATX, two epochs are lost.",
		Diagnosis: "Check steps and PoET requests on the Identities dashboard.",
		Resolution: "`smeshery identity list` shows the identity's current step and its error. Switching to a " +
			"schedule with a later phase saves the epoch, as long as that schedule's registration is open.",
	}
	ATXMissed = &Problem{
		Name: "ATXMissed", Severity: Warning, Partial: true, Event: true,
		CanCause: []string{"LayersBehind", "BeaconAtRisk"},
		Summary:  "{count} {identity|identities} missed the ATX deadline",
		Meaning: "These identities have no ATX for the epoch, so they do not participate in it. They retry for " +
			"the next one.",
		Diagnosis: "Search the logs for `ATX attempt failed`, which has the identity and the reason.",
		Resolution: "That epoch is lost, and the identities try again for the next one. Find out why they failed: " +
			"`smeshery identity info` shows each identity's history.",
	}
	PoetFailing = &Problem{
		Name: "PoetFailing", For: time.Minute, Severity: Warning, Partial: true,
		Code:     health.PoetFailing,
		CanCause: []string{"StepFailing"},
		Summary:  "A PoET is failing for {count} {identity|identities}: {subject}",
		Meaning: "The PoET has not accepted their registrations, or has not returned a valid proof for them. One " +
			"working PoET is enough for an ATX, but the identities then depend on it, and its proof may have fewer " +
			"ticks.",
		Diagnosis: "Search the logs for `PoET request failed`, which has the PoET and the full error. Check the " +
			"PoET's `/v1/info`.",
		Resolution: "Compare the error with what the PoET's `/v1/info` returns to this machine, through any proxy " +
			"set in the environment. If the PoET is not yours, contact its operator or add another PoET to its " +
			"schedule. The problem clears with the next successful request.",
	}
	PoetMismatch = &Problem{
		Name: "PoetMismatch", Severity: Warning, Partial: true,
		Code:     health.PoetMismatch,
		CanCause: []string{"PoetFailing"},
		Summary:  "A PoET's timing does not match its schedule: {subject}",
		Meaning: "If the phase shift differs, no identity registers with this PoET. If the cycle gap differs, they " +
			"register, but the proof arrives at an unexpected time, so the node's forecasts are wrong.",
		Diagnosis: "Search the logs for `PoET does not match its schedule`, which has both values. Check the PoET's " +
			"`/v1/info`.",
		Resolution: "Set `phase-shift` and `cycle-gap` to the values that the PoET reports, or move the PoET to its " +
			"own schedule in `smeshery.poet-schedules`. Then restart the node.",
	}
)
