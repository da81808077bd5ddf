package problems

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/health"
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
		Name: "WorkerResultInvalid", Severity: Critical, Partial: true, Event: true,
		Code:     health.WorkerResultInvalid,
		CanCause: []string{"TaskFailing", "GPUWorkerUnavailable"},
		Meaning: "The worker is faulty or compromised. The result was not stored, and other workers get the work. " +
			"Sampling limits the wrong labels that a GPU worker delivered earlier to about 8 MiB, which proofs skip.",
		Diagnosis: "Search the activation log for `invalid result of a worker refused`, or the storage worker's log " +
			"for `GPU worker dropped`.",
		Resolution: "Stop the worker and test its hardware. If its machine is compromised, lock it out with " +
			"`smeshery worker revoke NAME`.",
	},
	PostServiceFailing,
}

// Problems that the gateway finds, or refers to.
var (
	TaskWithoutWorker = &Problem{
		Name: "TaskWithoutWorker", For: 2 * time.Minute, Severity: Critical, Partial: true,
		CanCause: []string{"ProofsLate"},
		Summary:  "{task} has waited {duration} without a worker",
		Meaning: "No worker for this kind of task is running, or none has the disk with the data. Proofs for ATXs " +
			"have a hard deadline. A task that is only waiting for its turn does not raise this problem.",
		Diagnosis: "Open the PoST work dashboard. Check whether workers are connected, and which disks they report " +
			"(`activation.post_data`).",
		Resolution: "`smeshery worker list` shows whether the storage worker with the data is reporting to the node. " +
			"If it is, its log shows why it is not taking tasks. For new data, any worker with a disk will do.",
		Advice: adviseOnMissingWorker,
	}
	PostDataUnavailable = &Problem{
		Name: "PostDataUnavailable", For: 2 * time.Minute, Severity: Critical, Partial: true,
		CanCause: []string{"TaskFailing", "TaskWithoutWorker", "PostDataSizeDiffers"},
		Summary:  "The PoST data of {count} {identity|identities} cannot be used",
		Meaning: "Existing data is missing, cannot be read, or does not match its metadata. It is not reinitialized " +
			"automatically. The identities cannot prove and will miss their next ATX.",
		Diagnosis: "`smeshery identity list` shows the directory, file and reason, as do `activation.steps` and " +
			"`activation.post_data.unavailable_reason`. Search the logs for `PoST data is not available`, and the " +
			"post-workers' logs for `disk is not available`.",
		Resolution: "Fix the reported error. The data is then used again without a restart.",
	}
	DiskUnavailable = &Problem{
		Name: "DiskUnavailable", For: 10 * time.Second, Severity: Critical, Partial: true, Transient: true,
		CanCause: []string{"PostDataUnavailable", "TaskFailing", "NoSpaceForData", "TaskFailed", "TaskStalled"},
		Summary:  "A PoST disk is unavailable",
		Meaning: "The disk is not mounted, cannot be read or is not responding, or its storage worker has stopped " +
			"reporting. The identities on that disk can neither initialize nor prove. Other disks are not affected.",
		Diagnosis: "`smeshery disk list` shows the reason, and `smeshery identity list --placement WORKER:DISK` the " +
			"affected identities. Check `dmesg` on its machine, and the NFS server or FUSE daemon.",
		Resolution: "Fix the reported error. The disk is then used again without a restart. Run `smeshery disk " +
			"replace` or `smeshery disk drain` only if its data is permanently lost.",
	}
	WorkerRefused = &Problem{
		Name: "WorkerRefused", For: 30 * time.Second, Severity: Warning, Partial: true,
		CanCause: []string{"DiskUnavailable", "NoSpaceForData"},
		Summary:  "The node is refusing a storage worker's disks",
		Meaning: "Two machines have the same name, or one has too many disks. Identities on the refused disks cannot " +
			"prove, and no new data is placed there.",
		Diagnosis: "`smeshery worker tasks` lists the running workers. The refused worker's log has the reason.",
		Resolution: "If two machines have the same name, stop the second one and give it its own name with `smeshery " +
			"worker invite`. If a worker has too many disks, remove old ones with `smeshery disk forget`.",
	}
	WorkerCertificateRefused = &Problem{
		Name: "WorkerCertificateRefused", For: 40 * time.Second, Severity: Warning, Partial: true,
		Code:     health.WorkerCertificateRefused,
		CanCause: []string{"WorkerLost"},
		Summary:  "The node is refusing worker {subject}",
		Meaning: "The node does not accept the worker's certificate or release, or has no worker endpoint, so the " +
			"worker gets no work.",
		Diagnosis:  "Search the activation log for `worker refused`, which has the reason.",
		Resolution: errclass.WorkerCertificate.Advice(),
	}
	PostDataWithoutKey = &Problem{
		Name: "PostDataWithoutKey", For: 10 * time.Minute, Severity: Warning,
		Code:    health.PostDataWithoutKey,
		Meaning: "That data earns nothing on this node. Its key may be in a backup, or on another node.",
		Diagnosis: "`smeshery disk copies` lists each directory with its identity. Search the logs for `post-service " +
			"refused for an identity without a key`.",
		Resolution: "Restore or import the key. If another node uses the data, move it off this node's disks, or " +
			"connect its post-service to that node. No new key can use it.",
	}
	NoSpaceForData = &Problem{
		Name: "NoSpaceForData", For: 10 * time.Minute, Severity: Warning, Partial: true,
		CanCause: []string{"TaskWithoutWorker"},
		Summary:  "No disk has room for the PoST data of {count} {identity|identities}",
		Meaning: "These identities cannot be initialized, grown, or moved off a drained disk. A disk's free space " +
			"excludes data already assigned to it and data queued ahead of these identities.",
		Diagnosis: "`smeshery disk list` shows each disk's free space. An identity's placement option may name a " +
			"disk that is full, read-only or unknown.",
		Resolution: "Mount a disk under `--disk-root`, or free up space with `smeshery disk prune`. Choose another " +
			"location for the identity with `smeshery identity move`.",
	}
	ProofsLate = &Problem{
		Name: "ProofsLate", For: 10 * time.Minute, Severity: Critical, Partial: true,
		CanCause: []string{"TaskFailed", "StepFailing"},
		Summary:  "Proofs will not be ready in time",
		Meaning: "Proofs are expected to finish after their cycle gap ends. Their identities publish late and miss " +
			"the next round, so they lose an epoch of rewards.",
		Diagnosis: "Run `smeshery disk forecast` and `smeshery worker tasks`, or open the console's Work page.",
		Resolution: "Move the late identities to a schedule with a later phase. That saves their epoch as long as " +
			"its registration is open. `smeshery disk forecast` shows the numbers and other remedies.",
	}
	DiskTooSlow = &Problem{
		Name: "DiskTooSlow", For: 10 * time.Minute, Severity: Warning, Partial: true,
		Summary: "The proofs of {count} {disk|disks} may not fit into the cycle gap",
		Meaning: "At the measured disk and CPU speeds, a conservative estimate has proving finish after the gap. An " +
			"identity that proves after the gap misses the next round, so it earns only in every other epoch.",
		Diagnosis: "`smeshery disk forecast` shows each disk's speed and margins. If a disk has become slower than " +
			"the others, check its cable, its SMART values, and what else is reading from it.",
		Resolution: "`smeshery disk forecast` shows how many identities to move to which schedule or to another " +
			"disk, and whether more cores or a different nonce count would be enough. `smeshery identity schedule` " +
			"moves them.",
	}
	DiskCrawling = &Problem{
		Name: "DiskCrawling", Severity: Warning, Partial: true,
		Code:     health.DiskCrawling,
		CanCause: []string{"TaskStalled", "TaskFailing"},
		Summary:  "Disk {subject} takes seconds to read one sector",
		Meaning: "At that speed its proofs cannot finish in time. The forecast may still use the previously measured " +
			"speed.",
		Diagnosis: "Check `iostat -x` and `dmesg` on its machine, and the drive's SMART values.",
		Resolution: "Run `iostat -x` and `dmesg` on its machine. They show whether the drive is failing or another " +
			"program is keeping it busy. If it is idle, check the worker's I/O limits (`io.max`, `blkio`).",
	}
	TaskStalled = &Problem{
		Name: "TaskStalled", For: 10 * time.Minute, Severity: Warning, Partial: true,
		CanCause:  []string{"ProofsLate"},
		Summary:   "{task} is making no progress",
		Meaning:   "The worker sends heartbeats, but reports neither progress nor an error.",
		Diagnosis: "Check the worker's log, and its machine for disk, GPU or throttling issues.",
		Resolution: "Check the worker's log and the load on its disks and devices. Restarting the worker is safe, " +
			"because its task resumes.",
	}
	WorkerLost = &Problem{
		Name: "WorkerLost", For: 10 * time.Second, Severity: Warning, Partial: true, Transient: true,
		CanCause: []string{"DiskUnavailable"},
		Summary:  "A worker has stopped reporting",
		Meaning: "The worker was stopped or killed, is hung, or has lost its connection. Identities on its disks can " +
			"neither initialize nor prove. That is critical only from an hour before their next cycle gap. " +
			"Until then, a worker that was stopped cleanly is only a notice.",
		Diagnosis: "Outside Kubernetes, `smeshery status` shows what the node finds at the worker's " +
			"`--copy-listener`. The worker's log has its errors.",
		Resolution: errclass.Silent.Advice(),
		Advice:     adviseOnMissingWorker,
	}
	TaskFailed = &Problem{
		Name: "TaskFailed", Severity: Warning, Partial: true, Event: true,
		Code:     health.TaskFailed,
		CanCause: []string{"StepFailing"},
		Meaning: "A task ended without a result, because no attempt can succeed or its deadline has passed, or it " +
			"keeps losing its worker. The problem clears when the next such task succeeds.",
		Diagnosis: "Run `smeshery worker tasks` and check the worker's log. Use `smeshery disk forecast` for " +
			"deadlines and `smeshery post verify` for damaged data.",
		Resolution: "Fix the reported error. A task that lost its worker is retried. Wrong labels are repaired " +
			"automatically if the worker has write access; otherwise run `smeshery post repair`.",
	}
	TaskFailing = &Problem{
		Name: "TaskFailing", For: time.Minute, Severity: Warning, Partial: true, Transient: true,
		CanCause: []string{"TaskFailed", "ProofsLate"},
		Summary:  "{count} {task keeps|tasks keep} failing",
		Meaning: "A worker takes the task, fails, and retries after a delay. Labels already written are kept, and an " +
			"identity that is being moved keeps proving from its old data.",
		Diagnosis: "The status shows the last error, and `smeshery worker tasks` shows each task. Search the " +
			"worker's log for `task will be retried`.",
		Resolution: "Fix the reported error. The task resumes automatically.",
	}
	PostServiceFailing = &Problem{
		Name: "PostServiceFailing", Severity: Warning, Partial: true, Event: true,
		Code:     health.PostServiceFailing,
		CanCause: []string{"StepFailing"},
		Meaning: "A post-service disconnected while proving, is too slow, or returned an invalid proof. Any client " +
			"of the plaintext post-service endpoint can connect as any identity.",
		Diagnosis: "Search the logs for `post-service did not prove`. Check which machines connect to the " +
			"post-service endpoint.",
		Resolution: "If the post-service is yours, its log has the reason. Otherwise block its network from the " +
			"plaintext endpoint, or use TLS.",
	}
)
