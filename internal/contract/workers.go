package contract

import "time"

// WorkerReportInterval is how often a post-worker sends its WorkerReport.
const WorkerReportInterval = 5 * time.Second

// ReportWorker replaces a worker's report. A repeat is harmless.
func ReportWorker() Endpoint[WorkerReport, None] {
	return Endpoint[WorkerReport, None]{
		subject: "activation.tasks.report", owner: ActivationService,
		Request: message[WorkerReport](), Reply: message[None](),
	}
}
