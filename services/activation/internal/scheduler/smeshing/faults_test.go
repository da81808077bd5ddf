package smeshing

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"net/http"
	"net/http/httptest"
	"runtime"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Without any PoET an epoch is missed, and the next one is not.
func TestPoets_AllUnavailableForAnEpoch(t *testing.T) {
	needs.Time(t)
	p := newSite(t, testNetwork(), 1, 300)
	w := p.start(t, newDB(t), nil, nil)
	from, until := w.calendar.WindowOpens(2), w.calendar.RoundStart(3)
	var refused atomic.Bool
	p.poets[0].Tamper(func(request *http.Request, r *rest.Response) {
		firstProof := request.URL.Path == "/v1/proofs/0" // a slow machine may request it late
		if now := p.clock.Now(); !firstProof && !now.Before(from) && !now.After(until) {
			r.Status = 500
			refused.Store(true)
		}
	})
	w.drive(t, func() bool {
		// A registration is repeated until its try times out, and the step does not show that it waits for the clock.
		if refused.Swap(false) {
			p.clock.Set(p.clock.Now().Add(100 * time.Millisecond))
		}
		return w.published(t) >= 2
	})
	list := w.atxs(t)
	require.EqualValues(t, 1, list[0].Publish)
	require.Greater(t, list[1].Publish, wire.EpochID(2))
	w.sane(t)
}

// A PoST proof that the network would reject is not published.
func TestPostProofs_InvalidAreNotPublished(t *testing.T) {
	p := newSite(t, testNetwork(), 1, 300)
	lies := []func(*PostProof) error{
		func(*PostProof) error { return errors.New("disk is broken") },
		func(s *PostProof) error { s.Info.Nonce = nil; return nil },
		func(s *PostProof) error { s.Info.Node[0]++; return nil },
		func(s *PostProof) error { s.Info.LabelsPerUnit++; return nil },
		func(s *PostProof) error { s.Info.Commitment[0]++; return nil },
		func(s *PostProof) error { s.Post.Indices = s.Post.Indices[1:]; return nil },
	}
	asked := 0
	p.disk.tamper(func(s *PostProof) error {
		asked++
		if asked <= 2*len(lies) {
			return lies[(asked-1)%len(lies)](s)
		}
		return nil
	})
	w := p.start(t, newDB(t), nil, nil)
	w.drive(t, func() bool { return w.published(t) >= 1 })
	require.Greater(t, asked, 2*len(lies))
	require.Positive(t, w.count(t, "outbox WHERE subject = 'events.activation.post_complete'"))
	w.sane(t)
}

// An identity whose node was down over its deadlines resumes with the next epoch.
func TestWorker_MissedDeadline(t *testing.T) {
	needs.Time(t)
	for _, step := range []string{"after challenge", "after registration", "after poet proof", "after nipost"} {
		t.Run(step, func(t *testing.T) {
			t.Parallel()
			p := newSite(t, testNetwork(), 1, 300)
			db, died, once := newDB(t), make(chan struct{}), sync.Once{}
			w := p.start(t, db, nil, func(place string) error {
				if place == step {
					once.Do(func() { close(died) })
					return errSimulatedCrash
				}
				return nil
			})
			w.drive(t, func() bool {
				select {
				case <-died:
					return true
				default:
					return false
				}
			})
			w.stop()
			p.clock.Set(w.calendar.EpochStart(4).Add(time.Second))
			w = p.start(t, db, nil, nil)
			w.drive(t, func() bool { return w.published(t) >= 2 })
			list := w.atxs(t)
			require.Greater(t, list[0].Publish, wire.EpochID(4))
			require.Equal(t, list[0].Publish+1, list[1].Publish)
			w.sane(t)
		})
	}
}

// A closed slot costs one epoch.
func TestWorker_SlotClosed(t *testing.T) {
	needs.Time(t)
	p := newSite(t, testNetwork(), 1, 300)
	db := newDB(t)
	id := p.keys[0].NodeID()
	require.NoError(t, p.newGuard(t, db, nil).Generated(t.Context(), id))
	var record signing.Record
	record.Close(signing.SlotATX, 1)
	_, err := db.Exec(t.Context(), "UPDATE signing_records SET marks = $1", record.AppendMarks(nil))
	require.NoError(t, err)
	w := p.start(t, db, nil, nil)
	w.drive(t, func() bool { return w.published(t) >= 1 })
	require.Greater(t, w.atxs(t)[0].Publish, wire.EpochID(1))
	require.Equal(t, 1, w.count(t, "audit WHERE event = 'closed'"))
}

var certifierKey = ed25519.NewKeyFromSeed(make([]byte, 32))

// serveCertificate certifies any request.
func serveCertificate(w http.ResponseWriter, r *http.Request, change func(*poet.Certificate)) {
	var request struct{ Metadata post.Statement }
	if err := json.NewDecoder(r.Body).Decode(&request); err != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	c := poet.Certificate{Pubkey: request.Metadata.NodeID[:]}
	change(&c)
	signed, err := poet.SignCertificate(certifierKey, c)
	if err != nil {
		w.WriteHeader(http.StatusInternalServerError)
		return
	}
	_ = json.NewEncoder(w).Encode(map[string][]byte{
		"certificate": signed.Data, "signature": signed.Signature, "pub_key": certifierKey.Public().(ed25519.PublicKey),
	})
}

// addCertifier gives the first PoET a certifier, and returns the number of requests to that.
func (p *site) addCertifier(t *testing.T) *atomic.Int32 {
	asked := new(atomic.Int32)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		asked.Add(1)
		serveCertificate(w, r, func(*poet.Certificate) {})
	}))
	t.Cleanup(server.Close)
	public := certifierKey.Public().(ed25519.PublicKey)
	p.poets[0].Rest.Info.Certifier = &rest.CertifierInfo{URL: server.URL, Pubkey: public}
	p.poets[0].Rest.Gate.Certifier = &rest.TrustedKeys{Default: public}
	return asked
}

// A certificate replaces proofs of work.
func TestCertificates_ReplaceProofsOfWork(t *testing.T) {
	needs.Time(t)
	p := newSite(t, testNetwork(), 1, 300)
	asked := p.addCertifier(t)
	p.poets[0].Rest.Gate.Pow.Current.Difficulty = 255 // not solvable
	db := newDB(t)
	w := p.start(t, db, nil, nil)
	w.awaitRows(t, "certificates")
	w.drive(t, func() bool { return w.published(t) == 2 })
	require.EqualValues(t, 1, asked.Load(), "it is stored")
	require.Zero(t, p.poets[0].Requests("/v1/pow_params"[:10]))
	w.stop()
	// One that is not valid any more is replaced.
	_, err := db.Exec(t.Context(), "UPDATE certificates SET signature = $1", make([]byte, 64))
	require.NoError(t, err)
	w = p.start(t, db, nil, nil)
	w.drive(t, func() bool { return w.published(t) >= 4 })
	require.Greater(t, asked.Load(), int32(1))
	w.sane(t)
}

// A PoET that changes its certifier adds no rows, and does not replace the certificates for others.
func TestCertificates_OneForEachPoet(t *testing.T) {
	c, signed := Certificates{DB: newDB(t)}, poet.SignedCertificate{Data: []byte{1}, Signature: []byte{2}}
	for certifier := range byte(4) { // the honest PoET uses the first certifier
		require.NoError(t, c.Save(t.Context(), wire.NodeID{}, "liar", []byte{certifier}, signed))
		_, _, err := c.Load(t.Context(), wire.NodeID{}, "honest", []byte{0})
		require.NoError(t, err)
	}
	for certifier, expected := range []bool{true, false, false, true} {
		_, ok, err := c.Load(t.Context(), wire.NodeID{}, "third", []byte{byte(certifier)})
		require.NoError(t, err)
		require.Equal(t, expected, ok, certifier)
	}
}

// Many identities share the download of a round's proof, and the search.
func TestWorkers_ShareRequests(t *testing.T) {
	needs.Time(t)
	const many = 100
	p := newSite(t, testNetwork(), many, 300)
	w := p.start(t, newDB(t), nil, nil)
	w.drive(t, func() bool { return w.published(t) >= 2*many })
	require.Equal(t, many, w.count(t, "atxs WHERE publish_epoch = 1"))
	require.Equal(t, many, w.count(t, "atxs WHERE publish_epoch = 2"))
	require.LessOrEqual(t, p.poets[0].Requests("/v1/proofs"), 3)
	require.Equal(t, 1, w.count(t, "(SELECT DISTINCT base_height FROM atxs WHERE publish_epoch = 2) AS b"))
	w.sane(t)
}

func TestRegossip_RepeatsATXs(t *testing.T) {
	n := testNetwork()
	n.RegossipATXInterval = 16 * time.Second
	p := newSite(t, n, 3, 300)
	w := p.start(t, newDB(t), nil, nil)
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	ended := make(chan error, 1)
	w.drive(t, func() bool { return w.published(t) == 3 })
	go func() { ended <- w.Regossip(ctx) }()
	require.Eventually(t, func() bool {
		p.clock.Set(p.clock.Now().Add(time.Second / 4))
		return w.published(t) >= 6
	}, 20*time.Second, time.Millisecond)
	cancel()
	require.NoError(t, <-ended)
}

func TestRegossip_RepeatsAllATXsAtTheStart(t *testing.T) {
	n := testNetwork()
	n.RegossipATXInterval = 2 * time.Hour
	w := newSite(t, n, 3, 300).start(t, newDB(t), nil, nil)
	w.drive(t, func() bool { return w.published(t) == 3 })
	running, ctx := actor.NewGroup(t.Context())
	defer running.Stop()
	running.Go(func() error { return w.Regossip(ctx) })
	require.Eventually(t, func() bool { return w.published(t) == 6 }, time.Minute, time.Millisecond)
}

// The memory of an identity that waits.
func BenchmarkWaitingIdentities(b *testing.B) {
	const many = 1000
	n := testNetwork()
	n.Genesis.Time = time.Unix(1_700_000_000, 0)
	p := newSite(b, n, many, 300)
	p.disk = nil
	db := newDB(b)
	for i := range p.keys {
		id := p.keys[i].NodeID()
		_, err := db.Exec(b.Context(), `INSERT INTO initial_posts VALUES ($1, 0, '', 0, $2, 2, $2, 0)`, id[:],
			make([]byte, 32))
		require.NoError(b, err)
	}
	var before, after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&before)
	w := p.startWith(b, db, ready{}, nil, nil)
	require.Eventually(b, func() bool {
		return w.count(b, "steps WHERE step = 'waiting_for_window'") == many
	}, time.Minute, 10*time.Millisecond)
	runtime.GC()
	runtime.ReadMemStats(&after)
	each := float64(after.HeapAlloc+after.StackInuse-before.HeapAlloc-before.StackInuse) / many
	for b.Loop() {
		w.reconcile(b.Context(), w.deps.Held())
	}
	b.ReportMetric(each, "B/identity")
}

// ready has data for every identity.
type ready struct{}

func (ready) Info(context.Context, wire.NodeID) (PostInfo, bool, error) {
	return PostInfo{}, true, nil
}

func (ready) Initialize(context.Context, PostSetup) (PostInfo, error) { return PostInfo{}, nil }

func (ready) Prove(context.Context, wire.NodeID, wire.Hash32, time.Time, time.Time) (PostProof, error) {
	return PostProof{}, errors.New("no disk")
}

func TestProofs_NameThePoetThatHasNotReplied(t *testing.T) {
	p := newProofCollector(nil, nil, 1)
	require.ErrorIs(t, p.whyNoProof(), errNoReply)
	p.silent["http://stopped"] = true
	require.EqualError(t, p.whyNoProof(), "http://stopped: no reply in time")
}
