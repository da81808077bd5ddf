package workerlistener

import (
	"context"
	"errors"
	"slices"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/post/workerport"
)

// k2powHandlers returns a handler for each subject that a worker without disks may use. Each replaces what a request
// says about its sender.
func (l *Listener) k2powHandlers() map[string]workerport.Handler {
	all := make(map[string]workerport.Handler)
	relay(l, all, contract.AcquireTasks(), func(r *contract.AcquireRequest, name string) {
		r.Worker = processOf(name, r.Worker)
		r.Place = name
		r.Disks = nil
	})
	relay(l, all, contract.ReportWorker(), func(r *contract.ReportRequest, name string) {
		r.Worker = processOf(name, r.Worker)
		r.Report.Place = name
	})
	relay(l, all, contract.HeartbeatTasks(), func(r *contract.HeartbeatRequest, name string) {
		r.Worker = processOf(name, r.Worker)
	})
	relay(l, all, contract.FinishTask(), func(r *contract.FinishRequest, name string) {
		r.Worker = processOf(name, r.Worker)
		r.Disk = contract.SecretSentBy(name, r.Disk)
	})
	all[contract.Problems(contract.PostWorkerService).Subject()] = l.relayProblems
	all[contract.Diagnostics(contract.PostWorkerService).Subject()] = l.relayDiagnostics
	return all
}

// storageHandlers adds all that concerns disks.
func (l *Listener) storageHandlers() map[string]workerport.Handler {
	all := l.k2powHandlers()
	relay(l, all, contract.AcquireTasks(), func(r *contract.AcquireRequest, name string) {
		r.Worker = processOf(name, r.Worker)
		r.Place = name
		for i, secret := range r.Disks {
			r.Disks[i] = contract.SecretSentBy(name, secret)
		}
		// It could otherwise take the proofs of work of all servers, and solve none.
		r.Kinds = slices.DeleteFunc(r.Kinds, func(kind contract.TaskKind) bool { return kind == contract.K2Pow })
	})
	relay(l, all, contract.AnnouncePostData(), func(r *contract.AnnounceRequest, name string) {
		r.Worker = processOf(name, r.Worker)
		r.Place = contract.Place{Worker: name, Disk: contract.ParsePlace(r.Place).Disk}.String()
		r.Disk = contract.SecretSentBy(name, r.Disk)
	})
	relay(l, all, contract.RequestK2Pow(), func(r *contract.K2PowRequest, name string) {
		r.Worker = processOf(name, r.Worker)
	})
	relay(l, all, contract.ReportHidden(), func(r *contract.HiddenRequest, name string) {
		r.Worker = processOf(name, r.Worker)
	})
	relay(l, all, contract.PermitCopy(), func(r *contract.CopyPermitRequest, name string) {
		r.Disk = contract.SecretSentBy(name, r.Disk)
	})
	return all
}

// processOf returns a process of the worker with a name. The name of a process begins with its label.
func processOf(name string, claimed contract.Worker) contract.Worker {
	return contract.Worker{Label: name, Secret: claimed.Secret}
}

func relay[Req, Rep any](
	l *Listener, handlers map[string]workerport.Handler, e contract.Endpoint[Req, Rep], setSender func(*Req, string),
) {
	handlers[e.Subject()] = func(ctx context.Context, name string, encoded []byte) ([]byte, error) {
		var request Req
		if err := e.Request.Decode(encoded, &request); err != nil {
			return nil, bus.Errorf(bus.BadRequest, "%v", err)
		}
		setSender(&request, name)
		reply, err := bus.Request(ctx, l.bus, e, request)
		if err != nil {
			return nil, err
		}
		return e.Reply.Encode(&reply)
	}
}

func (l *Listener) relayProblems(_ context.Context, name string, encoded []byte) ([]byte, error) {
	topic := contract.Problems(contract.PostWorkerService)
	var report contract.ProblemReport
	if err := topic.Form.Decode(encoded, &report); err != nil {
		return nil, bus.Errorf(bus.BadRequest, "%v", err)
	}
	report.Replica = name
	return nil, bus.Notify(l.bus, topic, report)
}

func (l *Listener) relayDiagnostics(_ context.Context, name string, encoded []byte) ([]byte, error) {
	topic := contract.Diagnostics(contract.PostWorkerService)
	var file contract.DiagnosticFile
	if err := topic.Form.Decode(encoded, &file); err != nil {
		return nil, bus.Errorf(bus.BadRequest, "%v", err)
	}
	file.Process = name
	return nil, bus.Notify(l.bus, topic, file)
}

// relayNotifications sends the workers all that they would subscribe to on the bus, until ctx ends.
func (l *Listener) relayNotifications(ctx context.Context) error {
	errs := []error{
		broadcast(ctx, l, contract.K2PowSolved()),
		broadcast(ctx, l, contract.DiskRequested()),
		broadcast(ctx, l, contract.LogLevels()),
		broadcast(ctx, l, contract.DiagnosticsRequests()),
	}
	for _, kind := range contract.TaskKinds() {
		errs = append(errs, broadcast(ctx, l, contract.Work(kind.String())))
	}
	return errors.Join(errs...)
}

func broadcast[M any](ctx context.Context, l *Listener, topic contract.Topic[M]) error {
	_, err := bus.Subscribe(ctx, l.bus, topic, bus.Queue{Length: 4096}, func(_ context.Context, m M) {
		if out, err := topic.Outgoing(m); err == nil { // it has just been decoded
			l.server.Notify(out.Subject, out.Body)
		}
	})
	return err
}
