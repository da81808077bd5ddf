package poetstest

import (
	"context"
	"crypto/ed25519"
	"io"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/poet/roundstore"
	"github.com/smeshery/smeshery/internal/testutil/poettest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
)

// Clock is the time that rounds follow.
type Clock interface{ Now() time.Time }

// Server is a PoET whose rounds do their work when their proof is requested. The same members
// always result in the same proof.
type Server struct {
	// Rest may be changed before the first request.
	Rest rest.Server
	URL  string
	// ExtraBits makes it a flooded PoET, if it is set before the first request.
	ExtraBits uint32

	t      testing.TB
	clock  Clock
	leaves uint64

	mu       sync.Mutex
	rounds   map[uint32]*poettest.Members
	proofs   map[uint32]*rest.Proof
	tamper   func(*http.Request, *rest.Response) // of replies, if set
	requests map[string]int                      // by start of the path
}

// Start serves until the test ends. Rounds have the given number of leaves.
func Start(t testing.TB, c Clock, n *network.Params, leaves uint64) *Server {
	p := &Server{
		t: t, clock: c, leaves: leaves,
		rounds: make(map[uint32]*poettest.Members), proofs: make(map[uint32]*rest.Proof),
		requests: make(map[string]int),
	}
	public := make([]byte, ed25519.PublicKeySize)
	public[0] = byte(leaves)
	p.Rest = rest.Server{
		Info: rest.Info{ServicePubkey: public, PhaseShift: n.Poet.PhaseShift, CycleGap: n.Poet.CycleGap},
		Schedule: poet.Schedule{
			Genesis: n.Genesis.Time, EpochDuration: n.LayerDuration * time.Duration(n.LayersPerEpoch),
			PhaseShift: n.Poet.PhaseShift, CycleGap: n.Poet.CycleGap,
		},
		Gate:   rest.Gate{Pow: rest.PowRotation{Current: poet.PowParams{Challenge: []byte("pow"), Difficulty: 4}}},
		Rounds: p,
	}
	server := httptest.NewServer(p)
	t.Cleanup(server.Close)
	p.URL = server.URL
	return p
}

// ServeHTTP implements http.Handler.
func (p *Server) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	now := p.clock.Now()
	out := p.Rest.Handle(rest.Request{Method: r.Method, Path: r.URL.Path, Body: body},
		p.Rest.Schedule.OpenRound(now), now)
	if p.tamper != nil {
		p.tamper(r, &out)
	}
	if out.Status == http.StatusOK {
		p.requests[r.URL.Path[:min(len(r.URL.Path), 10)]]++
	}
	w.WriteHeader(out.Status)
	_, _ = w.Write(out.Body)
}

// Tamper has f change replies from now on; nil ends it.
func (p *Server) Tamper(f func(*http.Request, *rest.Response)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.tamper = f
}

// IsTampered reports whether a function of Tamper changes the replies.
func (p *Server) IsTampered() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.tamper != nil
}

// Register implements rest.Rounds.
func (p *Server) Register(r poet.Registration, shown poet.Credentials) error {
	if !shown.Certified && shown.ExtraBits < p.ExtraBits {
		return &rest.Status{Code: rest.CodeOutOfRange, Message: "many new keys have registered"}
	}
	open := p.Rest.Schedule.OpenRound(p.clock.Now())
	if p.rounds[open] == nil {
		p.rounds[open] = poettest.NewMembers(rest.MaxMembers)
	}
	_, err := p.rounds[open].Add(r)
	return err
}

// Published implements rest.Rounds.
func (p *Server) Published(round uint32) (*rest.Proof, bool, error) {
	if p.clock.Now().Before(p.Rest.Schedule.RoundEnd(round)) || p.rounds[round] == nil {
		return nil, false, nil
	}
	if p.proofs[round] == nil {
		closed := p.rounds[round].Close()
		proof := &rest.Proof{Pubkey: p.Rest.Info.ServicePubkey}
		for _, m := range closed.Members {
			proof.Members = append(proof.Members, append([]byte{}, m[:]...))
		}
		dir, err := roundstore.Dir(p.t.TempDir())
		require.NoError(p.t, err)
		r, err := roundstore.Open(dir, roundstore.Config{Statement: closed.Statement})
		require.NoError(p.t, err)
		require.NoError(p.t, r.Work(context.Background(), func() bool { return r.Leaves() >= p.leaves }))
		proof.Proof, err = r.Prove(context.Background(), 1)
		require.NoError(p.t, err)
		require.NoError(p.t, r.Close())
		p.proofs[round] = proof
	}
	return p.proofs[round], true, nil
}

// Requests counts successful requests by the first ten characters of their paths.
func (p *Server) Requests(path string) int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.requests[path]
}
