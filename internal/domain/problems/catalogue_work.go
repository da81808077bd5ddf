package problems

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/errclass"
)

const (
	// WorkerWait is how long a task may wait while no other task has its turn, for TaskWithoutWorker.
	WorkerWait = 2 * time.Minute
	// ProgressWait is how long a running task may make no progress, for TaskStalled.
	ProgressWait = 10 * time.Minute
)

var workProblems = []*Problem{
	TaskWithoutWorker,
	TaskFailing,
	DiskUnavailable,
	WorkerRefused,
	WorkerCertificateRefused,
	PostDataUnavailable,
	PostDataWithoutKey,
	NoSpaceForData,
	ProofsLate,
	DiskTooSlow,
	DiskCrawling,
	TaskStalled,
	WorkerLost,
	gpuWorkerUnavailable,
	gpuUnavailable,
	TaskFailed,
	{
		Name: "WorkerResultInvalid", Severity: Critical, Partial: true, Window: time.Hour,
		Check: anyOf(
			symptom("A worker returned an invalid result for a task of kind {subject}",
				rises(metric("activation_tasks_total").by("kind").where("event", "invalid"), 0, time.Hour)),
			symptom("The GPU worker {subject} returned wrong labels",
				exceeds(droppedGPUWorkers.by("worker").where("reason", "wrong_labels"), 0)),
		),
		CanCause: []string{"TaskFailing", "GPUWorkerUnavailable"},
		Logs:     []string{"invalid result of a worker refused"},
		Meaning: "The worker is faulty or compromised. The result was not stored, and other workers get the work. " +
			"Samples limit the earlier wrong labels of a GPU worker to about 8 MiB, which proofs skip.",
		Diagnosis: "Activation's log `invalid result of a worker refused`, or the storage worker's log `GPU worker " +
			"dropped`.",
		Resolution: "Stop the worker, and test its hardware. If its machine is compromised, lock it out with " +
			"`smeshery worker revoke NAME`.",
	},
	PostServiceFailing,
}

// Problems that the gateway finds, or refers to.
var (
	TaskWithoutWorker = &Problem{
		Name: "TaskWithoutWorker", For: 2 * time.Minute, Severity: Critical, Partial: true,
		Latency:  WorkerWait,
		CanCause: []string{"ProofsLate"},
		Summary:  "Tasks of kind {subject} have waited {duration} without a worker",
		Meaning: "No worker for this kind is running, or none has the disk with the data. Proofs for ATXs have a " +
			"hard deadline. A task that waits for its turn is no problem.",
		Diagnosis: "Dashboard PoST work; whether workers are connected, and which disks they report " +
			"(`activation.post_data`).",
		Resolution: "`smeshery worker list` shows whether the storage worker with the data reports to the node. " +
			"If it does, its log shows why it takes no task. For new data, any worker with a disk will do.",
		Advice: adviseOnMissingWorker,
	}
	PostDataUnavailable = &Problem{
		Name: "PostDataUnavailable", For: 2 * time.Minute, Severity: Critical, Partial: true,
		CanCause: []string{"TaskFailing", "TaskWithoutWorker", "PostDataSizeDiffers"},
		Logs:     []string{"PoST data is not available", "PoST data cannot be used", "rehearsal failed"},
		Summary:  "The PoST data of {count} identities cannot be used",
		Meaning: "Existing data is missing, cannot be read, or does not match its metadata. It is not initialized " +
			"again automatically. The identities cannot prove, and will lose their next ATX.",
		Diagnosis: "`smeshery identity list` or `activation.steps`, `activation.post_data.unavailable_reason` " +
			"for the directory, the file and the reason; logs `PoST data is not available` and, of post-workers, " +
			"`disk is not available`.",
		Resolution: "Correct what the error names. The data is then used again without a restart.",
	}
	DiskUnavailable = &Problem{
		Name: "DiskUnavailable", For: 10 * time.Second, Severity: Critical, Partial: true, Transient: true,
		CanCause: []string{"PostDataUnavailable", "TaskFailing", "NoSpaceForData", "TaskFailed", "TaskStalled"},
		Logs:     []string{"disk is not available"},
		Summary:  "A disk for PoST data is not available",
		Meaning: "The disk is not mounted, cannot be read or does not respond, or its storage worker is silent. " +
			"The identities on that disk can neither initialize nor prove. Those on other disks continue.",
		Diagnosis: "`smeshery disk list` has the reason, and `smeshery identity list --placement WORKER:DISK` the " +
			"identities; `dmesg` on its machine; the NFS server or the FUSE daemon.",
		Resolution: "Correct what the error names. The disk is then used again without a restart. Only if its " +
			"data is lost for good, run `smeshery disk replace` or `smeshery disk drain`.",
	}
	WorkerRefused = &Problem{
		Name: "WorkerRefused", For: 30 * time.Second, Severity: Warning, Partial: true,
		CanCause: []string{"DiskUnavailable", "NoSpaceForData"},
		Logs:     []string{"the node refuses the disk", "the node refuses this process"},
		Summary:  "The node does not accept the disks of a storage worker",
		Meaning: "Two machines have the same name, or one has too many disks. Identities on the refused disks cannot " +
			"prove, and no new data is placed there.",
		Diagnosis: "`smeshery worker tasks` lists the running workers. The log of the refused one has the reason.",
		Resolution: "If two machines have the same name, stop the second one, and give it its own with `smeshery " +
			"worker invite`. If a worker has too many disks, remove old ones with `smeshery disk forget`.",
	}
	WorkerCertificateRefused = &Problem{
		Name: "WorkerCertificateRefused", For: 40 * time.Second, Severity: Warning, Partial: true,
		Check: rises(metric("activation_worker_refusals_total").by("worker"), 0, 30*time.Second),
		// A certificate can expire while its worker is off.
		Latency:  mainnetEpoch,
		CanCause: []string{"WorkerLost"},
		Logs:     []string{"worker refused"},
		Summary:  "The node refuses the worker {subject}",
		Meaning: "The node does not accept the worker's certificate or its release, or has no listener for it. So it " +
			"gets no work.",
		Diagnosis:  "Activation's log `worker refused` has the reason.",
		Resolution: errclass.WorkerCertificate.Advice(),
	}
	PostDataWithoutKey = &Problem{
		Name: "PostDataWithoutKey", For: 10 * time.Minute, Severity: Warning,
		Check: symptom("{count} post-services are refused for identities without a key on this node",
			exceeds(metric("activation_unknown_post_services"), 0)),
		Meaning: "That data earns nothing on this node. Its key may be in a backup, or on another node.",
		Diagnosis: "`smeshery disk copies` lists each directory with its identity; logs `post-service refused for " +
			"an identity without a key`.",
		Resolution: "Restore or import the key. If another node uses the data, move it out of this node's disks, or " +
			"connect its post-service to that node. No new key can use it.",
	}
	NoSpaceForData = &Problem{
		Name: "NoSpaceForData", For: 10 * time.Minute, Severity: Warning, Partial: true,
		CanCause: []string{"TaskWithoutWorker"},
		Summary:  "No disk can take the PoST data of {count} identities",
		Meaning: "These identities will not be initialized, grow, or leave a drained disk. The free space of a disk " +
			"allows for the data that is placed on it and for the data that waits before them.",
		Diagnosis: "`smeshery disk list` has the free space of each disk. The placement in an identity's options may " +
			"name a disk that is full, read-only or unknown.",
		Resolution: "Mount a disk below `--disk-root`, or free space with `smeshery disk prune`. Name another " +
			"place for the identity with `smeshery identity move`.",
	}
	ProofsLate = &Problem{
		Name: "ProofsLate", For: 10 * time.Minute, Severity: Critical, Partial: true,
		CanCause: []string{"TaskFailed", "StepFailing"},
		Summary:  "Proofs will not be ready in time",
		Meaning: "Proofs are expected after the end of their cycle gap. Their identities publish late and miss the " +
			"next round, so they lose the rewards of an epoch.",
		Diagnosis: "`smeshery disk forecast` and `smeshery worker tasks`, or the console's page of work.",
		Resolution: "Move the late identities to a schedule with a later phase: that saves their epoch as long as " +
			"its registration is open. `smeshery disk forecast` has the numbers, and other remedies.",
	}
	DiskTooSlow = &Problem{
		Name: "DiskTooSlow", For: 10 * time.Minute, Severity: Warning, Partial: true,
		Summary: "The proofs of {count} disks may not fit into the cycle gap",
		Meaning: "At the measured speeds of the disk and of its cores, a safe estimate ends after the gap. An " +
			"identity that proves after the gap misses the next round, so it earns in every second epoch.",
		Diagnosis: "`smeshery disk forecast` has each disk's speed and margins. If a disk has become slower than the " +
			"others, check its cable and its SMART values, and what else reads it.",
		Resolution: "`smeshery disk forecast` states how many identities to move to which schedule or to another " +
			"disk, and whether more cores or other nonces are enough. `smeshery identity schedule` moves them.",
	}
	DiskCrawling = &Problem{
		Name: "DiskCrawling", Severity: Warning, Partial: true,
		Check:    exceeds(metric("post_worker_disk_slow_seconds").by("disk"), 45),
		Latency:  time.Minute,
		CanCause: []string{"TaskStalled", "TaskFailing"},
		Summary:  "The disk {subject} needs seconds to read one sector",
		Meaning: "At that speed its proofs cannot end in time. The forecast may still have the speed that was " +
			"measured before.",
		Diagnosis: "`iostat -x` and `dmesg` on its machine; the SMART values of the drive.",
		Resolution: "On its machine, look at `iostat -x` and `dmesg`. They show whether the drive is failing, or " +
			"another program keeps it busy. If it is idle, check the worker's limits for I/O (`io.max`, `blkio`).",
	}
	TaskStalled = &Problem{
		Name: "TaskStalled", For: 10 * time.Minute, Severity: Warning, Partial: true,
		Latency:   ProgressWait,
		CanCause:  []string{"ProofsLate"},
		Summary:   "Running tasks of kind {subject} make no progress",
		Meaning:   "The worker sends heartbeats, but reports neither progress nor an error.",
		Diagnosis: "The worker's logs and its machine: disk, GPU, throttling.",
		Resolution: "Look at the worker's log, and at the load of its disks and devices. A restart of the worker " +
			"is safe, because its task resumes.",
	}
	WorkerLost = &Problem{
		Name: "WorkerLost", For: 10 * time.Second, Severity: Warning, Partial: true, Transient: true,
		CanCause: []string{"DiskUnavailable"},
		Summary:  "A worker has stopped reporting",
		Meaning: "The worker was stopped or killed, hangs, or has lost its connection. Identities on its disks can " +
			"neither initialize nor prove.",
		Diagnosis: "Outside Kubernetes, `smeshery status` shows what the node finds at the worker's " +
			"`--copy-listener`. The worker's log has its errors.",
		Resolution: errclass.Silent.Advice(),
		Advice:     adviseOnMissingWorker,
	}
	TaskFailed = &Problem{
		Name: "TaskFailed", Severity: Warning, Partial: true, Window: 15 * time.Minute,
		Check: anyOf(
			symptom("A task of kind {subject} lost its worker",
				rises(metric("activation_tasks_total").by("kind").where("event", "lost"), 0, 15*time.Minute)),
			symptom("Tasks of kind {subject} missed their deadline",
				rises(metric("activation_tasks_total").by("kind").where("event", "late"), 0, 15*time.Minute)),
		),
		CanCause: []string{"StepFailing"},
		Logs:     []string{"task failed"},
		Meaning: "A task has ended without a result: no attempt can succeed, its worker was lost, or its deadline " +
			"has passed.",
		Diagnosis: "`smeshery worker tasks`; the worker's log; `smeshery disk forecast` for deadlines; `smeshery " +
			"post verify` for damaged data.",
		Resolution: "Correct what the error names. A task that has lost its worker is repeated. Wrong labels are " +
			"repaired automatically if the worker may write them, and otherwise by `smeshery post repair`.",
	}
	TaskFailing = &Problem{
		Name: "TaskFailing", For: time.Minute, Severity: Warning, Partial: true, Transient: true,
		CanCause: []string{"TaskFailed", "ProofsLate"},
		Logs:     []string{"task will be retried"},
		Summary:  "{count} tasks keep failing",
		Meaning: "A worker takes the task, fails, and tries again after a pause. Labels that were written are kept, " +
			"and an identity that is moved keeps proving with its old data.",
		Diagnosis: "The status shows the last error, and `smeshery worker tasks` each task; the worker's log " +
			"`task will be retried`.",
		Resolution: "Correct what the error names. The task resumes by itself.",
	}
	PostServiceFailing = &Problem{
		Name: "PostServiceFailing", Severity: Warning, Partial: true, Window: time.Hour,
		Check: anyOf(
			symptom("Proofs of post-services ended {subject}",
				rises(
					metric("activation_post_service_proofs_total").by("outcome").except("outcome", "done"),
					0, time.Hour)),
			symptom("A post-service returned no proof; the node fell back to another {subject}",
				rises(metric("activation_post_service_fallbacks_total").by("to"), 0, time.Hour)),
		),
		CanCause: []string{"StepFailing"},
		Logs:     []string{"post-service did not prove"},
		Meaning: "A post-service has disconnected while it was proving, is too slow, or has returned an invalid " +
			"proof. Any client of the plain post listener can connect for an identity.",
		Diagnosis: "Logs `post-service did not prove`; which machines connect to the post listener.",
		Resolution: "If the post-service is yours, its log has the reason. Otherwise close the plain listener to " +
			"its network, or use TLS.",
	}
)
