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
