package problems

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/errclass"
)

// gpuWait is longer than connecting to a GPU worker takes.
const gpuWait = 30 * time.Second

var droppedGPUWorkers = metric("post_worker_gpu_worker_dropped")

var gpuWorkerUnavailable = &Problem{
	Name: "GPUWorkerUnavailable", For: 2 * time.Minute, Severity: Warning, Partial: true,
	Check: anyOf(
		symptom("New PoST data has waited {duration} for a GPU worker",
			exceeds(metric("post_worker_gpu_waiting_seconds"), gpuWait.Seconds())),
		// The reason is in the error. As a part of the subject, each change of it would restart the delay.
		symptom("The GPU worker {subject} was dropped",
			exceeds(droppedGPUWorkers.by("worker").except("reason", "wrong_labels"), 0)),
	),
	Latency:  WorkerWait,
	CanCause: []string{"TaskStalled"},
	Logs:     []string{"GPU worker dropped", "GPU workers not found; waiting"},
	Meaning: "A storage worker cannot use a GPU worker, so the others compute its labels. Without any, new data " +
		"waits, because cores would need months.",
	Diagnosis: "The storage worker's logs `GPU workers not found` and `GPU worker dropped`; the GPU worker's " +
		"log `device failed`; `smeshery worker list`.",
	Refines: errclass.Refused,
	Resolution: "If the GPU worker has exited, its log says why. If it runs, correct what the error names, and check " +
		"its listener and the firewall. It is tried again at least once a minute.",
}

var gpuUnavailable = &Problem{
	Name: "GPUUnavailable", For: time.Minute, Severity: Warning, Partial: true,
	Check:    exceeds(metric("post_worker_provider_unavailable"), 0),
	CanCause: []string{"TaskStalled"},
	Logs:     []string{"PoST provider not available", "PoST provider failed"},
	Summary:  "The GPU of --smeshing-opts-provider is missing or fails, so new PoST data waits for it",
	Meaning: "The worker does not initialize data on its cores instead, because they would need months. Existing " +
		"data still proves, and is still copied and repaired.",
	Diagnosis: "`smeshery post providers` on that machine lists the devices, and says if a driver is missing.",
	Resolution: "Install the GPU's driver, or correct the id, and restart the process. To use the CPU, leave out " +
		"`--smeshing-opts-provider`.",
}
