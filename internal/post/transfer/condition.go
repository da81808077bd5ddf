package transfer

import (
	"context"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/mtls"
)

const (
	// probeTimeout is longer than a handshake, whose error tells more than this timeout.
	probeTimeout = 2 * handshakeTimeout
	// maxCondition is in bytes.
	maxCondition = 500
)

// Condition is what a worker says about its connection to the node. Nothing proves that it is true.
type Condition struct {
	// Error is why the worker cannot report; empty if it can.
	Error string
	Class errclass.Class
}

func serveCondition(failure func() error) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Connection", "close")
		if err := failure(); err != nil {
			w.Header().Set(errorClassHeader, string(errclass.Of(err)))
			_, _ = io.WriteString(w, err.Error()) // the node asks again
		}
	}
}

// Probe asks a worker for its condition, and returns within ten seconds. It also accepts the worker's name with another
// key, because a worker that cannot report may have joined again.
func Probe(ctx context.Context, server *contract.LabelServer) (Condition, error) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	isWorker := func(c *x509.Certificate) bool {
		return c.Subject.CommonName == server.Worker || mtls.Fingerprint(c) == server.Key
	}
	transport := newTransport(server.Addresses, clientTLS(server.Worker, isWorker))
	defer transport.CloseIdleConnections()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://worker"+pathCondition, nil)
	if err != nil {
		return Condition{}, err
	}
	response, err := transport.RoundTrip(request)
	if err != nil {
		return Condition{}, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return Condition{}, fmt.Errorf("the response has status %d", response.StatusCode)
	}
	text, err := io.ReadAll(io.LimitReader(response.Body, maxCondition))
	return Condition{Error: string(text), Class: errclass.Named(response.Header.Get(errorClassHeader))}, err
}
