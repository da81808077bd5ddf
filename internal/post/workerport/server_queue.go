package workerport

import (
	"context"
	"errors"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/platform/tracing"
)

// handler handles an encoded call.
type handler func(ctx context.Context, caller contract.Worker, request []byte) (reply []byte, _ error)

// handlersOf returns the handlers by the names of their methods.
func handlersOf(cfg *Config) map[string]handler {
	return map[string]handler{
		"Acquire":        handle(cfg.Queue.Acquire),
		"Heartbeat":      handle(cfg.Queue.Heartbeat),
		"Finish":         handleWithoutReply(cfg.Queue.Finish),
		"Report":         handle(cfg.Queue.Report),
		"Announce":       handle(cfg.Queue.Announce),
		"RequestK2Pow":   handle(cfg.Queue.RequestK2Pow),
		"ReportHidden":   handle(cfg.Queue.ReportHidden),
		"PermitCopy":     handle(cfg.Queue.PermitCopy),
		"ReportProblems": handleWithoutReply(cfg.ReportProblems),
		"SendFile":       handleWithoutReply(cfg.SendFile),
	}
}

func handle[Req, Rep any, PReq protobuf.Pointer[Req], PRep protobuf.Pointer[Rep]](
	method func(context.Context, contract.Worker, Req) (Rep, error),
) handler {
	return func(ctx context.Context, caller contract.Worker, encoded []byte) ([]byte, error) {
		var request Req
		if err := protobuf.Unmarshal(encoded, PReq(&request)); err != nil {
			return nil, bus.Errorf(bus.BadRequest, "%v", err)
		}
		reply, err := method(ctx, caller, request)
		if err != nil {
			return nil, err
		}
		return protobuf.Marshal(PRep(&reply))
	}
}

func handleWithoutReply[Req any, PReq protobuf.Pointer[Req]](
	method func(context.Context, contract.Worker, Req) error,
) handler {
	return handle[Req, contract.None, PReq](
		func(ctx context.Context, caller contract.Worker, request Req) (contract.None, error) {
			return contract.None{}, method(ctx, caller, request)
		})
}

// callerOf returns the worker that has sent an authenticated request, if its role uses the queue.
func callerOf(r *http.Request, worker *session) (contract.Worker, error) {
	if worker.Role != contract.StorageRole && worker.Role != contract.K2PowRole {
		return contract.Worker{}, bus.Errorf(bus.Forbidden, "%s workers take no tasks", worker.Role)
	}
	return contract.Worker{
		Name: worker.Name(), Role: worker.Role, Key: mtls.Fingerprint(certificateOf(r)),
		Secret: r.Header.Get(secretHeader),
	}, nil
}

func (s *Server) call(w http.ResponseWriter, r *http.Request, worker *session) error {
	caller, err := callerOf(r, worker)
	if err != nil {
		return err
	}
	method := strings.TrimPrefix(r.URL.Path, pathCalls)
	handle := s.handlers[method]
	if handle == nil {
		return bus.Errorf(bus.BadRequest, "unknown method %.80q", method)
	}
	if r.ContentLength < 0 || r.ContentLength > maxMessage {
		return bus.Errorf(bus.TooLarge, "the request has %d bytes, expected at most %d", r.ContentLength, maxMessage)
	}
	if !worker.bytes.TryAcquire(r.ContentLength) {
		return bus.Errorf(bus.Busy, "the worker has too many open requests")
	}
	defer worker.bytes.Release(r.ContentLength)
	body, err := readBody(w, r)
	if err != nil {
		return err
	}

	ctx, cancel := context.WithTimeout(r.Context(), requestTimeout)
	defer cancel()
	if err := worker.bandwidth.WaitN(ctx, len(body)); err != nil {
		return bus.Errorf(bus.Busy, "the worker is sending too much")
	}
	turns := worker.turns.of(method)
	if err := turns.Acquire(ctx, 1); err != nil {
		return bus.Errorf(bus.Busy, "the worker has too many open requests")
	}
	defer turns.Release(1) // the reply takes memory until the worker has read it
	ctx = tracing.WithUntrustedTraceparent(ctx, r.Header.Get(tracing.Header), worker.traces.Allow)
	// A cancelled query costs its connection to Postgres, so a worker that leaves does not cancel its call.
	reply, err := handle(context.WithoutCancel(ctx), caller, body)
	if err == nil {
		_, err = w.Write(reply)
	}
	return err
}

// readBody also limits the time of the whole exchange, so that a slow worker gives back its share of the memory.
func readBody(w http.ResponseWriter, r *http.Request) ([]byte, error) {
	deadline := time.Now().Add(requestTimeout)
	control := http.NewResponseController(w)
	if err := errors.Join(control.SetReadDeadline(deadline), control.SetWriteDeadline(deadline)); err != nil {
		return nil, err
	}
	body := make([]byte, r.ContentLength)
	_, err := io.ReadFull(r.Body, body)
	return body, err
}

func (s *Server) notices(w http.ResponseWriter, r *http.Request, worker *session) error {
	caller, err := callerOf(r, worker)
	if err != nil {
		return err
	}
	ctx, end := worker.beginStream(r.Context())
	defer end()
	hasReplied := false
	err = s.cfg.Queue.Follow(ctx, caller, func(notice contract.WorkerNotice) {
		hasReplied = true
		if sendNotice(w, &notice) != nil {
			end()
		}
	})
	if hasReplied {
		return nil // the worker sees the end of the reply
	}
	return err
}

// sendNotice gives up on a worker that does not read.
func sendNotice(w http.ResponseWriter, notice *contract.WorkerNotice) error {
	control := http.NewResponseController(w)
	if err := control.SetWriteDeadline(time.Now().Add(requestTimeout)); err != nil {
		return err
	}
	if err := writeNotice(w, notice); err != nil {
		return err
	}
	return errors.Join(control.Flush(), control.SetWriteDeadline(time.Time{}))
}
