package intake

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/codec"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/db"
	"github.com/smeshery/smeshery/services/activation/internal/validator/verifying"
)

// epochs returns the ATXs of several epochs and stores their PoET proofs.
func epochs(t testing.TB, database *store.DB, c *chain, n int) (items []Item) {
	for range n {
		p, more := c.next(t)
		require.NoError(t, db.StorePoets(t.Context(), database, []db.PoetProof{p}))
		items = append(items, more...)
	}
	return items
}

func TestHandle_BatchWithDependenciesInAnyOrder(t *testing.T) {
	t.Parallel()
	database := storetest.DB(t, schema)
	c := newChain(7)
	items := epochs(t, database, c, 9)
	slices.Reverse(items)
	rand.New(rand.NewPCG(1, 2)).Shuffle(len(items)/2, func(i, j int) { items[i], items[j] = items[j], items[i] })
	in := c.intake(t, database, anything{})
	for range 2 { // a repeat changes nothing
		out, err := in.Handle(t.Context(), items, 10)
		require.NoError(t, err)
		for i := range out {
			require.Equal(t, validation.Accept, out[i].Action, "%v", out[i].Err)
		}
		require.Equal(t, []int64{int64(len(items))}, texts[int64](t, database, "SELECT count(*) FROM atxs"))
		require.Equal(t, []int64{int64(len(items))}, texts[int64](t, database, "SELECT max(seq) FROM atxs"))
	}
}

func TestHandle_ReturnsMissingObjects(t *testing.T) {
	t.Parallel()
	database := storetest.DB(t, schema)
	c := newChain(2)
	items := epochs(t, database, c, 2)
	in := c.intake(t, database, anything{})
	out, err := in.Handle(t.Context(), items[2:3], 10)
	require.NoError(t, err)
	first, err := atx.Decode(items[0].Blob, nil)
	require.NoError(t, err)
	require.Equal(t, []wire.ATXID{first.ID}, out[0].Missing.ATXs)
	require.Equal(t, validation.Unknown, out[0].Action)
	out, err = in.Handle(t.Context(), items[:1], 10)
	require.NoError(t, err)
	require.Equal(t, validation.Accept, out[0].Action)
	out, err = in.Handle(t.Context(), items[2:3], 10)
	require.NoError(t, err)
	require.Equal(t, validation.Accept, out[0].Action)
}

func TestHandle_RepeatsShareTheOutcome(t *testing.T) {
	t.Parallel()
	database := storetest.DB(t, schema)
	c := newChain(1)
	items := epochs(t, database, c, 1)
	items[0].Source = atx.Source{}
	forged := items[0]
	forged.Blob = bytes.Clone(forged.Blob)
	forged.Blob[len(forged.Blob)-1] ^= 1
	in := c.intake(t, database, anything{})
	out, err := in.Handle(t.Context(), []Item{forged, items[0], items[0], forged, {Blob: []byte("no atx")}}, 10)
	require.NoError(t, err)
	var actions []validation.Action
	for i := range out {
		actions = append(actions, out[i].Action)
	}
	require.Equal(t, []validation.Action{
		validation.Reject, validation.Accept, validation.Accept, validation.Reject, validation.Reject,
	}, actions)
}

// broken fails to verify anything.
type broken struct{}

var errBroken = errors.New("out of memory")

func (broken) Posts(_ context.Context, _ verifying.Priority, checks []atx.PostCheck) ([]atx.PostFinding, []error) {
	errs := make([]error, len(checks))
	for i := range errs {
		errs[i] = errBroken
	}
	return make([]atx.PostFinding, len(checks)), errs
}

func (broken) Nonces([]post.NonceClaim) ([]bool, error) { return nil, errBroken }

func TestHandle_InternalErrorIsNoResult(t *testing.T) {
	t.Parallel()
	database := storetest.DB(t, schema)
	c := newChain(3)
	items := epochs(t, database, c, 1)
	out, err := c.intake(t, database, broken{}).Handle(t.Context(), items, 10)
	require.NoError(t, err)
	for i := range out {
		require.Equal(t, validation.Unknown, out[i].Action)
		require.ErrorIs(t, out[i].Err, errBroken)
	}
	database.Close()
	_, err = c.intake(t, database, anything{}).Handle(t.Context(), items, 10)
	require.Error(t, err)
}

// moody finds some proofs invalid, always the same ones.
type moody struct{}

func (moody) Posts(_ context.Context, _ verifying.Priority, checks []atx.PostCheck) ([]atx.PostFinding, []error) {
	found := make([]atx.PostFinding, len(checks))
	for i := range checks {
		switch postKey(&checks[i])[0] % 8 {
		case 0:
		case 1:
			found[i] = atx.PostFinding{BadIndex: true, Index: 3}
		default:
			found[i].Valid = true
		}
	}
	return found, make([]error, len(checks))
}

func (moody) Nonces(claims []post.NonceClaim) ([]bool, error) {
	return slicesx.Map(claims, func(c *post.NonceClaim) bool { return nonceKey(c)[0]%8 != 0 }), nil
}

// twist makes an ATX collide with others: another coinbase for the same slot, or another epoch on
// the same previous ATX.
func (c *chain) twist(t testing.TB, item Item, epoch wire.EpochID) Item {
	m, err := atx.Decode(item.Blob, nil)
	require.NoError(t, err)
	a := m.V1
	c.twists++
	a.PublishEpoch, a.Coinbase[3] = epoch, c.twists
	for i := range c.keys {
		if c.keys[i].NodeID() == a.SmesherID {
			a.Signature, err = c.keys[i].Sign(c.prefix, signing.SignATXv1{ATX: a})
			require.NoError(t, err)
		}
	}
	item.Blob, item.Source = codec.MustEncode(a), atx.Source{}
	return item
}

type result struct {
	Action validation.Action
	Err    string
}

func results(out []atx.Outcome) (rs []result) {
	for i := range out {
		r := result{Action: out[i].Action}
		if out[i].Err != nil {
			r.Err = out[i].Err.Error()
		}
		rs = append(rs, r)
	}
	return rs
}

const contents = `SELECT (SELECT coalesce(string_agg(a::text, ',' ORDER BY seq), '')
	FROM (atxs JOIN atx_blobs USING (seq)) a) || (SELECT coalesce(string_agg(p::text, ',' ORDER BY seq, place), '')
	FROM posts p) || (SELECT coalesce(string_agg(m::text, ',' ORDER BY seq), '') FROM malicious m)`

// However ATXs are split into batches, results and rows are the same as for single ATXs.
func TestHandle_BatchesMatchSingles(t *testing.T) {
	needs.Time(t)
	url := storetest.URL(t, schema)
	database, admin := storetest.Open(t, url, "activation"), storetest.Open(t, url, "")
	rapid.Check(t, func(rt *rapid.T) {
		c := newChain(4)
		empty := func() {
			_, err := admin.Exec(context.Background(), "SET search_path = activation; "+emptyTables)
			require.NoError(rt, err)
		}
		empty()
		items := epochs(t, database, c, 4)
		for range rapid.IntRange(0, 6).Draw(rt, "twists") {
			at := rapid.IntRange(0, len(items)-1).Draw(rt, "at")
			epoch := wire.EpochID(rapid.Uint32Range(1, 5).Draw(rt, "epoch"))
			items = slices.Insert(items, min(len(items), at+rapid.IntRange(0, 9).Draw(rt, "later")),
				c.twist(t, items[at], epoch))
		}
		var verifier PostVerifier = moody{}
		if rapid.Bool().Draw(rt, "honest proofs") {
			verifier = anything{}
		}
		cuts := rapid.SliceOfN(rapid.IntRange(1, 12), len(items), len(items)).Draw(rt, "cuts")
		poets := texts[[]byte](t, database, "SELECT ref FROM poet_proofs")
		require.Len(rt, poets, 4)

		single := c.intake(t, database, verifier)
		var want []atx.Outcome
		for i := range items {
			out, err := single.Handle(t.Context(), items[i:i+1], 10)
			require.NoError(rt, err)
			want = append(want, out...)
		}
		wantRows := texts[string](t, database, contents)
		_, err := admin.Exec(context.Background(), "SET search_path = activation; "+emptyATXs)
		require.NoError(rt, err)

		batch := c.intake(t, database, verifier)
		var got []atx.Outcome
		for from := 0; from < len(items); {
			to := min(len(items), from+cuts[from])
			out, err := batch.Handle(t.Context(), items[from:to], 10)
			require.NoError(rt, err)
			got = append(got, out...)
			from = to
		}
		if slices.ContainsFunc(want, func(o atx.Outcome) bool { return !o.Missing.Empty() }) {
			return // a dependency came later, and may have come in the same batch
		}
		require.Equal(rt, results(want), results(got))
		require.Equal(rt, wantRows, texts[string](t, database, contents))
	})
}

// Two processes store the same ATXs and their rivals at once: each is stored
// once, in a feed without gaps or repeats, and every collision is found.
func TestHandle_ConcurrentWriters(t *testing.T) {
	t.Parallel()
	database := storetest.DB(t, schema)
	c := newChain(16)
	items := epochs(t, database, c, 6)
	rivals := slices.Clone(items)
	for i := range rivals {
		if i%16 < 5 && i >= 80 { // in the last epoch, on which nothing builds
			rivals[i] = c.twist(t, items[i], 6)
		}
	}
	errs := make([]error, 4)
	var wg sync.WaitGroup
	for w := range errs {
		mine := items
		if w%2 == 1 {
			mine = rivals
		}
		wg.Go(func() {
			in := c.intake(t, database, anything{})
			for from := 0; from < len(mine); from += 16 {
				if _, err := in.Handle(t.Context(), mine[from:from+16], 10); err != nil {
					errs[w] = err
				}
			}
		})
	}
	wg.Wait()
	require.NoError(t, errors.Join(errs...))
	const all = 6*16 + 5
	require.Equal(t, []int64{all}, texts[int64](t, database, "SELECT count(*) FROM atxs"))
	require.Equal(t, []int64{all}, texts[int64](t, database, "SELECT max(seq) FROM atxs"))
	require.Equal(t, []int64{5}, texts[int64](t, database, "SELECT count(*) FROM malicious"))
}

// prepare validates a batch of one segment, and returns what stores it. Other replicas may store theirs in between.
func prepare(t testing.TB, in *Intake, items []Item, current wire.EpochID) (commit func() []atx.Outcome) {
	in.mu.Lock()
	defer in.mu.Unlock()
	entries, err := in.decodeAndVerifySignatures(t.Context(), items)
	require.NoError(t, err)
	pending := dependencyOrder(entries, in.rules.Params.Golden)
	validated, err := in.prepareSegment(t.Context(), nil, pending, current)
	require.NoError(t, err)
	return func() []atx.Outcome {
		stored, err := in.commitSegment(t.Context(), validated, pending, current)
		require.NoError(t, err)
		require.Len(t, pending, stored)
		return outcomesOf(entries)
	}
}

func TestHandle_ValidatesAgainOnlyWhatAnotherReplicaHasChanged(t *testing.T) {
	t.Parallel()
	database := storetest.DB(t, schema)
	c := newChain(5)
	items := epochs(t, database, c, 1)
	in, other := c.intake(t, database, anything{}), c.intake(t, database, anything{})
	validatedAgain := func(own, meanwhile Item) bool {
		conflicts := testutil.ToFloat64(in.metrics.Conflicts)
		commit := prepare(t, in, []Item{own}, 10)
		_, err := other.Handle(t.Context(), []Item{meanwhile}, 10)
		require.NoError(t, err)
		require.Equal(t, validation.Accept, commit()[0].Action)
		return testutil.ToFloat64(in.metrics.Conflicts) > conflicts
	}
	require.False(t, validatedAgain(items[0], items[1]), "an ATX of another identity")
	require.True(t, validatedAgain(items[2], c.twist(t, items[2], 1)), "a rival")
	require.Equal(t, []string{c.keys[2].NodeID().String()},
		texts[string](t, database, "SELECT encode(node_id, 'hex') FROM malicious"))
	require.True(t, validatedAgain(items[3], items[3]), "the same ATX")
	require.True(t, validatedAgain(items[4], c.twist(t, items[1], 1)), "a proof of malfeasance")
	require.Equal(t, []int64{1, 2, 3, 4, 5, 6, 7}, texts[int64](t, database, "SELECT seq FROM atxs ORDER BY seq"))
}

// slowSync reports on paused that it has proofs of sync, and continues when it receives from it.
type slowSync struct {
	anything
	paused chan struct{}
}

func (s slowSync) Posts(
	ctx context.Context, priority verifying.Priority, checks []atx.PostCheck,
) ([]atx.PostFinding, []error) {
	if priority == verifying.Sync {
		s.paused <- struct{}{}
		<-s.paused
	}
	return s.anything.Posts(ctx, priority, checks)
}

func TestHandle_LocalATXOvertakesSync(t *testing.T) {
	t.Parallel()
	database := storetest.DB(t, schema)
	c := newChain(3)
	items := epochs(t, database, c, 1)
	slow := slowSync{paused: make(chan struct{})}
	in := c.intake(t, database, slow)
	synced := make(chan error)
	go func() {
		_, err := in.Handle(t.Context(), items, 10)
		synced <- err
	}()
	<-slow.paused
	local := items[1]
	local.Source = atx.Source{Local: true}
	_, err := in.Handle(t.Context(), []Item{local}, 10)
	require.NoError(t, err)
	require.Equal(t, []int64{1}, texts[int64](t, database, "SELECT seq FROM atxs"))
	slow.paused <- struct{}{}
	require.NoError(t, <-synced)
	require.Equal(t, []int64{1, 2, 3}, texts[int64](t, database, "SELECT seq FROM atxs ORDER BY seq"))
}
