package contract

import "time"

// WorkerReportInterval is how often a post-worker sends its WorkerReport.
const WorkerReportInterval = 5 * time.Second

// WorkerReport describes a post-worker to operators. No decision depends on it.
type WorkerReport struct {
	// Name is that of AcquireRequest, Place that of AnnounceRequest.
	Name    string   `json:"name"`
	Place   string   `json:"place"`
	Devices []string `json:"devices,omitempty"`
	// Temperatures are in degrees Celsius, by sensor.
	Temperatures map[string]float64 `json:"temperatures,omitempty"`
	// Stopped: the worker was stopped in order, so it is not lost.
	Stopped bool `json:"stopped,omitempty"`
}

// ReportWorker replaces a worker's report. A repeat is harmless.
func ReportWorker() Endpoint[WorkerReport, None] {
	return Endpoint[WorkerReport, None]{
		subject: "activation.tasks.report", owner: ActivationService, Request: asJSON[WorkerReport](1), Reply: none(),
	}
}
