package workerlistener

import (
	"context"
	"errors"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// reportProblems passes the problems of a worker's process to the gateways.
func (l *Listener) reportProblems(_ context.Context, worker contract.Worker, p contract.WorkerProblems) error {
	return bus.Notify(l.deps.Bus, contract.Problems(contract.PostWorkerService),
		contract.ProblemReport{Replica: worker.Name, Findings: p.Findings, Pending: p.Pending})
}

// sendFile passes a file of a support bundle to the gateways.
func (l *Listener) sendFile(_ context.Context, worker contract.Worker, f contract.WorkerFile) error {
	return bus.Notify(l.deps.Bus, contract.Diagnostics(contract.PostWorkerService),
		contract.DiagnosticFile{Process: worker.Name, Bundle: f.Bundle, Name: f.Name, Content: f.Content})
}

// followGateways passes on to the workers what the gateways ask of all processes, until ctx ends.
func (l *Listener) followGateways(ctx context.Context) error {
	queue := bus.Queue{Length: 64}
	_, levelsErr := bus.Subscribe(ctx, l.deps.Bus, contract.LogLevels(), queue,
		func(_ context.Context, level contract.LogLevel) {
			l.deps.Notify(contract.WorkerNotice{LogLevels: []contract.LogLevel{level}})
		})
	_, diagnosticsErr := bus.Subscribe(ctx, l.deps.Bus, contract.DiagnosticsRequests(), queue,
		func(_ context.Context, request contract.DiagnosticsRequest) {
			l.deps.Notify(contract.WorkerNotice{Diagnostics: &request})
		})
	return errors.Join(levelsErr, diagnosticsErr)
}
