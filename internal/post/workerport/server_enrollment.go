package workerport

import (
	"context"
	"crypto/x509"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/internal/post/enrollment"
)

// The limits of what a client sends to get a certificate. A part of either is invalid.
const (
	maxToken              = 256
	maxCertificateRequest = 1 << 10
)

// errListUnavailable has no details, because unknown clients get it.
var errListUnavailable = bus.Errorf(bus.Unavailable, "the node cannot update its list of workers; see its log")

func (s *Server) authenticate(ctx context.Context, cert *x509.Certificate) (enrollment.Worker, error) {
	worker, err := s.cfg.Registry.Authenticate(cert)
	mayHaveJoinedElsewhere := err != nil && !errors.Is(err, enrollment.ErrCertificate)
	if mayHaveJoinedElsewhere && s.cfg.Sync(ctx) == nil {
		worker, err = s.cfg.Registry.Authenticate(cert)
	}
	if err != nil {
		if member, ok := s.cfg.Registry.RefusedWorker(cert, err); ok {
			s.cfg.Refused(member.Name(), errclass.With(errclass.WorkerCertificate, err))
		}
		return worker, forbidden(err)
	}
	if s.cfg.Registry.CompleteRenewal(cert) {
		s.cfg.Log.Info("key of a worker replaced", "worker", worker.Name())
		s.DisconnectUnlisted()
		_ = s.cfg.Sync(ctx) // the lists are also merged regularly
	}
	return worker, nil
}

func (s *Server) join(w http.ResponseWriter, r *http.Request) {
	text, _ := io.ReadAll(io.LimitReader(r.Body, maxToken)) // the parser notices a missing part
	token, err := enrollment.ParseToken(string(text))
	if err != nil {
		turnAway(w, forbidden(err))
		return
	}
	role := strings.TrimPrefix(r.URL.Path, pathJoin)
	chain, err := s.issue(r.Context(), func() ([]*x509.Certificate, error) {
		return s.cfg.Registry.Join(token, role, certificateOf(r).PublicKey)
	})
	if err != nil {
		turnAway(w, err)
		return
	}
	worker := enrollment.Worker{Server: chain[0].Subject.CommonName, Role: role}
	s.cfg.Log.Info("worker joined", "worker", worker.Name(), "address", r.RemoteAddr)
	_, _ = w.Write(mtls.EncodeCertificates(chain...)) // the client repeats its join
}

func (s *Server) renew(w http.ResponseWriter, r *http.Request, worker *session) error {
	turns := worker.turns.of(pathRenew) // each renewal may write the list
	if !turns.TryAcquire(1) {
		return bus.Errorf(bus.Busy, "the worker has too many open requests")
	}
	defer turns.Release(1)
	encoded, _ := io.ReadAll(io.LimitReader(r.Body, maxCertificateRequest)) // the parser notices a missing part
	request, err := x509.ParseCertificateRequest(encoded)
	if err == nil {
		err = request.CheckSignature() // or a worker could list the key of another
	}
	if err != nil {
		return bus.Errorf(bus.BadRequest, "%v", err)
	}
	chain, err := s.issue(r.Context(), func() ([]*x509.Certificate, error) {
		return s.cfg.Registry.Renew(certificateOf(r), request.PublicKey)
	})
	if err == nil {
		_, err = w.Write(mtls.EncodeCertificates(chain...))
	}
	return err
}

// issue lets change add a key to the latest list. It returns the certificates only when all replicas will accept them.
func (s *Server) issue(ctx context.Context, change func() ([]*x509.Certificate, error)) ([]*x509.Certificate, error) {
	if err := s.cfg.Sync(ctx); err != nil {
		return nil, errListUnavailable
	}
	chain, err := change()
	isRefusal := errors.Is(err, enrollment.ErrSpent) || errors.Is(err, enrollment.ErrRole) ||
		errors.Is(err, enrollment.ErrKeyChange)
	if isRefusal {
		return nil, forbidden(err)
	}
	if err != nil {
		s.cfg.Log.Warn("issuing a worker's certificate failed", telemetry.KeyErr, err)
		return nil, errListUnavailable
	}
	s.DisconnectUnlisted() // another machine may have had the name
	if err := s.cfg.Sync(ctx); err != nil {
		return nil, errListUnavailable
	}
	if err := s.cfg.Registry.CheckListed(chain[0]); err != nil { // a change at another replica has won
		return nil, forbidden(err)
	}
	return chain, nil
}

func (s *Server) trust(w http.ResponseWriter, _ *http.Request, worker *session) error {
	trust := s.cfg.Registry.TrustOf(worker.Role)
	trust.ScryptN = s.cfg.ScryptN
	return json.NewEncoder(w).Encode(trust)
}
