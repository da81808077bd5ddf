package problems

import "time"

var droppedGPUWorkers = metric("post_worker_gpu_worker_dropped")

var (
	gpuWorkersMissing = &Problem{
		Name: "GPUWorkersMissing", For: 3 * time.Minute, Severity: Warning, Partial: true,
		Check:    exceeds(metric("post_worker_gpu_waiting_seconds"), WorkerWait.Seconds()),
		CanCause: []string{"TaskStalled"},
		Summary:  "New PoST data has waited {duration} for a GPU worker",
		Meaning: "A storage worker with `--gpu-workers` is connected to no GPU worker. It waits, because its own " +
			"cores would need months.",
		Diagnosis: "The storage worker's logs `GPU workers not found` and `GPU worker dropped`; in a cluster, " +
			"whether the pods of the GPU workers are ready.",
		Resolution: "Start `smeshery run gpu-worker` at one of the addresses. It is used within a minute.",
	}
	gpuWorkerUnreachable = &Problem{
		Name: "GPUWorkerUnreachable", For: 2 * time.Minute, Severity: Warning, Partial: true,
		Check:     exceeds(droppedGPUWorkers.by("worker").where("reason", "unreachable"), 0),
		CanCause:  []string{"GPUWorkersMissing"},
		Logs:      []string{"GPU worker dropped"},
		Summary:   "The GPU worker {subject} accepts no connection",
		Meaning:   "An address of `--gpu-workers` is not used. The other GPU workers compute all labels.",
		Diagnosis: "The storage worker's log `GPU worker dropped` has the error.",
		Resolution: "Check its process, the network, and that `smeshery worker list` has it. It is " +
			"tried again at least once a minute.",
	}
	gpuWorkerDropped = &Problem{
		Name: "GPUWorkerDropped", Severity: Warning, Partial: true,
		Check:    exceeds(droppedGPUWorkers.by("worker", "reason").where("reason", "failed|stalled"), 0),
		CanCause: []string{"GPUWorkersMissing"},
		Logs:     []string{"GPU worker dropped"},
		Summary:  "A GPU worker was dropped: {subject}",
		Meaning: "The GPU worker reported an error, disconnected, or did not deliver its labels in time. The " +
			"other GPU workers compute them.",
		Diagnosis:  "The storage worker's log `GPU worker dropped`; the GPU worker's log `device failed`.",
		Resolution: "Check its devices and the network. It is tried again at least once a minute.",
	}
	gpuWorkerWrong = &Problem{
		Name: "GPUWorkerWrongLabels", Severity: Critical, Partial: true,
		Check:    exceeds(droppedGPUWorkers.by("worker").where("reason", "wrong_labels"), 0),
		CanCause: []string{"GPUWorkersMissing"},
		Logs:     []string{"GPU worker dropped"},
		Summary:  "The GPU worker {subject} returned wrong labels",
		Meaning: "The GPU worker is faulty or compromised. The range was not stored, and the worker is not used " +
			"for an hour. Samples limit its earlier wrong labels to about 8 MiB, which proofs skip.",
		Diagnosis: "The storage worker's log `GPU worker dropped` has the label.",
		Resolution: "Stop the GPU worker, and check its memory, its clock rates and its driver. If its machine is " +
			"compromised, lock it out with `smeshery worker revoke NAME`.",
	}
)
