package guard

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/outbox"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/keys/journal"
	"github.com/smeshery/smeshery/services/activation/internal/metrics"
)

var (
	schema = store.Schema{Name: "activation", Parts: []store.Part{outbox.Part(), lease.Part(), db.Part()}}
	params = func() network.Params {
		n := network.Fastnet() // epochs have four layers
		n.Genesis.Time = time.Unix(1_700_000_000, 0)
		return n
	}()
	keys = []signing.Key{signing.NewKey([32]byte{1}), signing.NewKey([32]byte{2})}
	a, b = keys[0].NodeID(), keys[1].NodeID()

	errCrash = errors.New("crash")
)

// terms are leases that a test sets.
type terms struct{ byName sync.Map }

func (h *terms) Term(name string) (lease.Term, bool) {
	t, _ := h.byName.Load(name)
	term, ok := t.(lease.Term)
	return term, ok
}

// layerClock is at the start of a layer.
type layerClock struct{ layer atomic.Uint32 }

func (c *layerClock) now() time.Time { return params.Clock().Start(wire.LayerID(c.layer.Load())) }

// node is a database and a directory of keys.
type node struct {
	t     testing.TB
	db    *store.DB
	dir   string
	clock *layerClock
	terms *terms
	// gossip has the evidence of the network.
	gossip *contract.GossipReply
	// busURL is the address of its NATS servers.
	busURL string
}

// newNode returns one that holds the leases of both keys, and knows nothing of them.
func newNode(t testing.TB, database *store.DB, clock *layerClock) *node {
	n := &node{t: t, db: database, dir: t.TempDir(), clock: clock, terms: new(terms)}
	n.gossip = &contract.GossipReply{Evidence: contract.EvidenceFound}
	n.acquire(a, b)
	return n
}

// generated returns a node that has generated both keys in layer 0, and its process.
func generated(t testing.TB) (*node, *Guard) {
	n := newNode(t, storetest.DB(t, schema), new(layerClock))
	require.NoError(t, journal.New(n.dir).Generated(t.Context(), a, b))
	return n, n.start()
}

// acquire gives leases new terms.
func (n *node) acquire(ids ...wire.NodeID) {
	for _, id := range ids {
		var term lease.Term
		require.NoError(n.t, n.db.QueryRow(n.t.Context(), `
			WITH heartbeat AS (INSERT INTO lease_holders VALUES ('test', now()) ON CONFLICT DO NOTHING)
			INSERT INTO lease AS l (name, term, holder)
			VALUES ($1, 1, 'test') ON CONFLICT (name) DO UPDATE SET term = l.term + 1 RETURNING term`,
			LeaseName(id)).Scan(&term))
		n.terms.byName.Store(LeaseName(id), term)
	}
}

// process returns one that has done nothing yet.
func (n *node) process(keys ...signing.Key) *Guard {
	unregistered := metrics.New(nil)
	g := New(Config{Network: params, Keys: n.dir, Bus: n.busURL}, Deps{
		DB: n.db, Terms: n.terms, Log: slog.New(slog.DiscardHandler), Metrics: unregistered, Now: n.clock.now,
		HasEvidence: n.gossip.LetsSign,
	})
	g.Add(keys...)
	return g
}

func (n *node) start() *Guard {
	g := n.process(keys...)
	n.reconcile(g, false)
	return g
}

func (n *node) reconcile(g *Guard, synced bool) {
	require.NoError(n.t, g.Reconcile(n.t.Context(), synced))
}

// pass has a synced process see the current layer and the next ones.
func (n *node) pass(g *Guard, layers int) {
	n.reconcile(g, true)
	for range layers {
		n.clock.layer.Add(1)
		n.reconcile(g, true)
	}
}

// sign requests signatures at the time of the last of their slots, and then sets the clock back. A process that has
// yet to notice an accident does so before.
func (n *node) sign(g *Guard, requests ...signing.Request) (out []Outcome) {
	_, _, err := g.Record(n.t.Context(), b)
	require.NoError(n.t, err)
	defer n.clock.layer.Store(n.clock.layer.Load())
	n.reach(g, requests...)
	results, err := g.Sign(n.t.Context(), slicesx.Map(requests, func(r *signing.Request) Item { return Item{a, *r} }))
	require.NoError(n.t, err)
	return outcomes(results)
}

// reach advances the clock until some slots have begun.
func (n *node) reach(g *Guard, requests ...signing.Request) {
	for _, r := range requests {
		for r.Slot().After(g.currentLayer()) {
			n.clock.layer.Add(1)
		}
	}
}

// replica returns the same node with a directory of its own.
func (n *node) replica() *node {
	other := *n
	other.dir = filepath.Join(n.dir, "replica")
	return &other
}

func outcomes(results []SignResult) []Outcome {
	return slicesx.Map(results, func(r *SignResult) Outcome { return r.Outcome })
}

// reason returns the signing.Reason of the first key, as other services read it.
func (n *node) reason() (r signing.Reason) {
	require.NoError(n.t, n.db.QueryRow(n.t.Context(), "SELECT reason FROM signing_records WHERE node_id = $1", a[:]).
		Scan(&r))
	return r
}

// dump has the guard's tables as JSON.
type dump struct{ records, place string }

func (n *node) dump() (d dump) {
	require.NoError(n.t, n.db.QueryRow(n.t.Context(), `SELECT
		(SELECT coalesce(json_agg(r), '[]')::text FROM signing_records AS r),
		coalesce((SELECT place FROM signing_database), '')`).Scan(&d.records, &d.place))
	return d
}

// load sets the tables back. Unless it is a snapshot, the database is then another one, as after a restore of a dump
// or a promotion. TestFailover_WithLostCommits and TestRestore_OfBothHalts show that with real servers.
func (n *node) load(d dump, snapshot bool) {
	if !snapshot {
		d.place += ", elsewhere"
	}
	_, err := n.db.Exec(n.t.Context(), "DELETE FROM signing_records; DELETE FROM signing_database")
	require.NoError(n.t, err)
	_, err = n.db.Exec(n.t.Context(), `WITH p AS (INSERT INTO signing_database (place) VALUES ($2))
		INSERT INTO signing_records SELECT node_id, state, reason, since, marks, digest
		FROM json_populate_recordset(NULL::signing_records, coalesce(nullif($1, ''), '[]')::json)`, d.records, d.place)
	require.NoError(n.t, err)
}

// archive is a backup of the journal.
type archive struct {
	content []byte
	inPlace bool
}

func (n *node) file() string { return filepath.Join(n.dir, journal.Dir, journal.File) }

func (n *node) inJournal(do func(*journal.Tx)) {
	require.NoError(n.t, journal.New(n.dir).Update(n.t.Context(), func(tx *journal.Tx) error { do(tx); return nil }))
}

func (n *node) archive() (k archive) {
	var err error
	if k.content, err = os.ReadFile(n.file()); errors.Is(err, os.ErrNotExist) {
		return archive{}
	}
	require.NoError(n.t, err)
	n.inJournal(func(tx *journal.Tx) { k.inPlace = tx.InPlace() })
	// The link keeps the file system from giving the inode to the next file.
	require.NoError(n.t, os.Link(n.file(), filepath.Join(n.dir, time.Duration(links.Add(1)).String())))
	return k
}

var links atomic.Int64

// unpack sets the journal back: as tar does, or without a trace, as a snapshot of its volume does.
func (n *node) unpack(k archive, snapshot bool) {
	require.NoError(n.t, os.RemoveAll(n.file()))
	if k.content == nil {
		return
	}
	require.NoError(n.t, os.MkdirAll(filepath.Dir(n.file()), 0o700))
	if snapshot && k.inPlace {
		n.inJournal((*journal.Tx).Adopt)
		k.content = withPlaceOf(n.archive().content, k.content)
	}
	require.NoError(n.t, os.WriteFile(n.file(), k.content, 0o600))
	if snapshot {
		require.Equal(n.t, k.inPlace, n.archive().inPlace)
	}
}

// withPlaceOf returns an old journal whose header names the place of the current one. A snapshot would bring back the
// old inodes, which a test cannot.
func withPlaceOf(current, old []byte) []byte {
	const lengthAndChecksum = 8
	place := regexp.MustCompile(`"place":"[^"]*"`)
	end := lengthAndChecksum + binary.BigEndian.Uint32(old)
	header := place.ReplaceAllLiteral(old[lengthAndChecksum:end], place.Find(current))
	start := binary.BigEndian.AppendUint32(nil, uint32(len(header)))
	start = binary.BigEndian.AppendUint32(start, crc32.Checksum(header, crc32.MakeTable(crc32.Castagnoli)))
	return slices.Concat(start, header, old[end:])
}

// linkJournalOf copies the journal of another node as cp -al does.
func (n *node) linkJournalOf(original *node) {
	require.NoError(n.t, os.MkdirAll(filepath.Dir(n.file()), 0o700))
	if err := os.Link(original.file(), n.file()); !errors.Is(err, os.ErrNotExist) {
		require.NoError(n.t, err)
	}
}

func ballot(layer wire.LayerID, what byte) signing.Request {
	return signing.SignBallot{Meta: wire.BallotMetadata{Layer: layer, MsgHash: wire.Hash32{what}}}
}

func hare(layer wire.LayerID, round uint32, what byte) signing.Request {
	return signing.SignHare{Meta: wire.HareMetadata{Layer: layer, Round: round, MsgHash: wire.Hash32{what}}}
}

// atx returns an initial ATX.
func atx(publish wire.EpochID, what byte) signing.SignATXv1 {
	m := new(wire.ActivationTxV1)
	m.PublishEpoch, m.NumUnits = publish, uint32(what)
	return signing.SignATXv1{ATX: m}
}

// after returns an ATX on another one, which may be zero.
func after(previous signing.SignATXv1, publish wire.EpochID, what byte) signing.SignATXv1 {
	next := atx(publish, what)
	if previous.ATX != nil {
		next.ATX.PrevATXID = previous.ATX.ID()
	}
	return next
}

func sighting(r signing.Request, gossiped bool) Sighting {
	genesis := params.Genesis.ID()
	hash, _ := signing.SigningHash(genesis[:], r)
	return Sighting{NodeID: a, Slot: r.Slot(), Hash: hash, Gossiped: gossiped}
}
