package bench

import (
	"crypto/ed25519"
	"encoding/binary"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/testutil/poettest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/test/bench/history"
)

// poetServer is a PoET with one round, which has noise for all members that did not register. It implements
// rest.Rounds.
type poetServer struct {
	rest    rest.Server
	members int

	mu         sync.Mutex
	registered map[poet.Node]bool
	proof      *rest.Proof
	// sent is when the first reply with the proof began, and size is its length.
	sent time.Time
	size int
}

func newPoet(n *network.Params, members int) *poetServer {
	p := &poetServer{members: members, registered: make(map[poet.Node]bool)}
	p.rest = rest.Server{
		Info: rest.Info{
			ServicePubkey: make([]byte, ed25519.PublicKeySize),
			PhaseShift:    n.Poet.PhaseShift, CycleGap: n.Poet.CycleGap,
		},
		Schedule: poet.Schedule{
			Genesis: n.Genesis.Time, EpochDuration: n.LayerDuration * time.Duration(n.LayersPerEpoch),
			PhaseShift: n.Poet.PhaseShift, CycleGap: n.Poet.CycleGap,
		},
		Gate:   rest.Gate{Pow: rest.PowRotation{Current: poet.PowParams{Challenge: []byte("bench"), Difficulty: 1}}},
		Rounds: p,
	}
	return p
}

// ServeHTTP implements http.Handler.
func (p *poetServer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(r.Body)
	if err != nil {
		return
	}
	p.mu.Lock()
	now := time.Now()
	out := p.rest.Handle(rest.Request{Method: r.Method, Path: r.URL.Path, Body: body},
		p.rest.Schedule.OpenRound(now), now)
	if p.proof != nil && p.sent.IsZero() {
		p.sent = time.Now()
		p.size = len(out.Body)
	}
	p.mu.Unlock()
	w.WriteHeader(out.Status)
	_, _ = w.Write(out.Body)
}

// status returns the number of registrations, when the proof was first sent, and its size.
func (p *poetServer) status() (registered int, sent time.Time, size int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return len(p.registered), p.sent, p.size
}

// Register implements rest.Rounds.
func (p *poetServer) Register(r poet.Registration, _ poet.Credentials) error {
	p.registered[r.Challenge] = true
	return nil
}

// Published implements rest.Rounds.
func (p *poetServer) Published(round uint32) (*rest.Proof, bool, error) {
	if p.proof != nil || time.Now().Before(p.rest.Schedule.RoundEnd(round)) {
		return p.proof, p.proof != nil, nil
	}
	members := make([]poet.Node, p.members-len(p.registered), p.members)
	for i := range members {
		binary.LittleEndian.PutUint64(members[i][:], uint64(i))
		members[i] = poet.MembershipNode(members[i], poet.Node{})
	}
	for challenge := range p.registered {
		members = append(members, challenge)
	}
	statement, _ := poet.NewMembershipTree(members).Root()
	proof, err := poettest.Prove(statement, history.Ticks)
	if err != nil {
		return nil, false, err
	}
	p.proof = &rest.Proof{Proof: proof, Pubkey: p.rest.Info.ServicePubkey, Members: make([][]byte, len(members))}
	for i := range members {
		p.proof.Members[i] = members[i][:]
	}
	return p.proof, true, nil
}
