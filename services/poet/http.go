package poet

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/health"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/services/poet/internal/db"
	"github.com/smeshery/smeshery/services/poet/internal/registry"
)

// Limits of requests.
const (
	maxBody        = 64 << 10
	requestTimeout = 30 * time.Second
)

const submitPath = "/v1/submit"

// refreshEvery is how often a front end polls for proofs of other processes.
const refreshEvery = 2 * time.Second

// serve starts the front end over HTTP.
func (s *Service) serve(ctx context.Context, group *actor.Group, identity db.Server, proved *actor.Signal) error {
	info := rest.Info{
		ServicePubkey: identity.Key.Public().(ed25519.PublicKey),
		PhaseShift:    s.schedule.PhaseShift, CycleGap: s.schedule.CycleGap,
	}
	// without a URL the field is present and empty (spec 03 §12.4)
	if s.cfg.CertifierURL != "" || s.trusted() != nil {
		info.Certifier = &rest.CertifierInfo{URL: s.cfg.CertifierURL}
	}
	r := registry.New(registry.Config{
		Schedule: s.schedule, Info: info, Certifier: s.trusted, PowDifficulty: s.cfg.PowDifficulty,
		PowChallenge: identity.PowChallenge, MaxMembers: s.cfg.MaxMembers, WithATX: s.withATX,
	}, s.deps.DB, s.deps.Now)
	if err := r.Refresh(ctx); err != nil {
		return err
	}
	l, err := connlimit.Listen(ctx, s.cfg.Listen, "http", s.cfg.ConnLimits, s.metrics.connections)
	if err != nil {
		return fmt.Errorf("listen for registrations: %w", err)
	}
	if err := s.serveRPC(ctx, group, r); err != nil {
		return errors.Join(err, l.Close())
	}
	s.addr.Store(l.Addr().(*net.TCPAddr))
	s.registry.Store(r)
	group.Go(func() error { return r.Run(ctx) })
	group.Go(func() error { return s.refresh(ctx, r, proved) })
	server := l.HTTP(&http.Server{
		Handler: s.handler(r), ReadHeaderTimeout: 5 * time.Second, ReadTimeout: requestTimeout,
		WriteTimeout: 2 * requestTimeout, IdleTimeout: 2 * time.Minute, MaxHeaderBytes: 16 << 10,
	})
	group.Go(func() error {
		if err := actor.ServeHTTP(ctx, server, l, 2*time.Second); err != nil {
			return fmt.Errorf("serve registrations: %w", err)
		}
		return nil
	})
	s.deps.Log.Info("accepting registrations", "address", l.Addr())
	return nil
}

func (s *Service) refresh(ctx context.Context, r *registry.Registry, proved *actor.Signal) error {
	interval := refreshEvery
	if s.cfg.ExclusiveID != "" { // no other process makes proofs
		interval = contract.RepairInterval(s.cfg.Network.LayerDuration)
	}
	for range proved.Every(ctx, interval) {
		health.Report(ctx, s.deps.Log, "polling for new proofs", r.Refresh(ctx))
	}
	return nil
}

// handle returns the response to a request, or an error if its client registers too
// often.
func (s *Service) handle(
	ctx context.Context, r *registry.Registry, from net.Addr, request rest.Request,
) registry.Response {
	if request.Path == submitPath && !s.rates.Allow(from) {
		busy := &rest.Status{
			Code: rest.CodeResourceExhausted, Message: "too many registrations from this address, try again later",
		}
		return registry.Whole(busy.Response())
	}
	return r.Handle(ctx, request)
}

func (s *Service) handler(r *registry.Registry) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) {
		began := time.Now()
		body, err := io.ReadAll(http.MaxBytesReader(w, req.Body, maxBody))
		if err != nil {
			http.Error(w, "request body: "+err.Error(), http.StatusRequestEntityTooLarge)
			return
		}
		ctx, cancel := context.WithTimeout(req.Context(), requestTimeout)
		defer cancel()
		response := s.handle(ctx, r, connlimit.Client(req), rest.Request{
			Method: req.Method, Path: req.URL.Path, Body: body,
		})
		w.Header().Set("Content-Type", "application/json")
		w.Header().Set("Content-Length", strconv.FormatInt(response.Size, 10))
		w.WriteHeader(response.Status)
		s.writeBody(req.Context(), w, response)
		s.metrics.observeRequest(req.URL.Path, response.Status, time.Since(began))
		if response.Status == http.StatusInternalServerError {
			s.deps.Log.Error("request failed", "path", req.URL.Path, "response", string(response.Body))
			failure := errors.New(string(response.Body))
			health.Of(s.deps.Log).Call(health.RequestsFailing, "The PoET is returning internal errors", failure)
		}
	})
}

// writeBody sends a response piece by piece. It gives each piece its own time, so that a large proof may take as long
// as it keeps arriving. A client finds by the length that a body has ended early.
func (s *Service) writeBody(ctx context.Context, w http.ResponseWriter, response registry.Response) {
	piece := response.Body
	var sent int64
	for {
		if _, err := w.Write(piece); err != nil {
			return // the client has disconnected
		}
		sent += int64(len(piece))
		if sent >= response.Size {
			return
		}
		_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(2 * requestTimeout))
		reading, cancel := context.WithTimeout(ctx, requestTimeout)
		var err error
		piece, err = response.Piece(reading, sent)
		cancel()
		if err != nil {
			if ctx.Err() == nil {
				s.deps.Log.Warn("sending a proof failed", "reason", err)
			}
			return
		}
	}
}
