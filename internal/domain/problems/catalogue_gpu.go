package problems

import (
	"time"

	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/health"
)

// WaitsForGPUWorker is the subject of GPUWorkerUnavailable while a storage worker has no GPU worker at all.
const WaitsForGPUWorker = "New PoST data has waited {duration} for a GPU worker"

var gpuWorkerUnavailable = &Problem{
	Name: "GPUWorkerUnavailable", For: 2 * time.Minute, Severity: Warning, Partial: true,
	Code:     health.GPUWorkerUnavailable,
	CanCause: []string{"TaskStalled"},
	Meaning: "A storage worker cannot use a GPU worker, so the remaining GPU workers compute its labels. If none is " +
		"left, new data waits, because CPUs would take months.",
	Diagnosis: "Search the storage worker's log for `GPU workers not found` and `GPU worker dropped`, and the GPU " +
		"worker's log for `device failed`. Run `smeshery worker list`.",
	Refines: errclass.Refused,
	Resolution: "If the GPU worker has exited, its log says why. If it is running, fix the reported error, and check " +
		"its listen address and the firewall. It is retried at least once a minute.",
}

var gpuUnavailable = &Problem{
	Name: "GPUUnavailable", For: time.Minute, Severity: Warning, Partial: true,
	Code:     health.GPUUnavailable,
	CanCause: []string{"TaskStalled"},
	Summary:  "The GPU set in --smeshing-opts-provider is missing or failing, so new PoST data is waiting for it",
	Meaning: "The worker does not fall back to the CPU for initialization, because that would take months. Existing " +
		"data is still proved, copied and repaired.",
	Diagnosis: "Run `smeshery post providers` on that machine. It lists the devices and reports missing drivers.",
	Resolution: "Install the GPU driver or correct the id, and restart the process. To use the CPU, omit " +
		"`--smeshing-opts-provider`.",
}
