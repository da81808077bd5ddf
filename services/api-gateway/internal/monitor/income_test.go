package monitor

import (
	"encoding/hex"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	"github.com/stretchr/testify/require"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/missed"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/internal/testutil/seedtest"
	"github.com/smeshery/smeshery/internal/testutil/vectors"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// seeded is a database with the rows of a node. The id of an identity is the hash of its name.
type seeded struct {
	t            testing.TB
	network      network.Params
	root, reader *store.DB
}

func seed(t testing.TB, n network.Params) *seeded {
	url := storetest.URL(t, seedtest.Schemas()...)
	return &seeded{t, n, storetest.Open(t, url, ""), seedtest.Reader(t, url)}
}

func (s *seeded) exec(sql string, args ...any) {
	s.t.Helper()
	_, err := s.root.Exec(s.t.Context(), sql, args...)
	require.NoError(s.t, err)
}

func (s *seeded) publish(epoch wire.EpochID, units, ticks uint64, names ...string) {
	s.exec(`INSERT INTO activation.atxs (seq, weight, base_height, tick_count, sequence, vrf_nonce, received,
			effective_units, units, publish_epoch, validity, version, id, node_id, coinbase)
		SELECT (SELECT coalesce(max(seq), 0) FROM activation.atxs) + place, $2::bigint * $3::bigint, 0, $3, 0, 0, 1,
			$2, $2, $1::int, 1, 1, sha256((name || $1)::bytea), sha256(name::bytea), substr(sha256(''), 1, 24)
		FROM unnest($4::text[]) WITH ORDINALITY AS n (name, place)`, int64(epoch), units, ticks, names)
}

func (s *seeded) step(at time.Time, step activation.Step, publish wire.EpochID, message string, names ...string) {
	s.exec(`INSERT INTO activation.steps (node_id, name, step, publish_epoch, message, since)
		SELECT sha256(name::bytea), name, $2, $3, $4, $5 FROM unnest($1::text[]) AS name
		ON CONFLICT (node_id) DO UPDATE SET step = $2, publish_epoch = $3, message = $4, since = $5`,
		names, string(step), int64(publish), message, at)
}

// recordMissedATXs does what an activation does that has always run.
func (s *seeded) recordMissedATXs(now time.Time) {
	running := missed.Node{Network: &s.network, Schedules: schedule.Only(&s.network)}
	found, err := running.Find(s.t.Context(), s.reader, now)
	require.NoError(s.t, err)
	for _, m := range found {
		s.exec("INSERT INTO activation.missed_atxs VALUES ($1, $2, $3)", m.Publish, m.Node, m.Cause)
	}
}

// monitorAt returns a monitor that has read the rows.
func (s *seeded) monitorAt(now time.Time) *Monitor {
	s.recordMissedATXs(now)
	deps := node.Deps{DB: s.reader, Now: func() time.Time { return now }}
	n, err := node.New(node.Config{Network: s.network}, deps)
	require.NoError(s.t, err)
	m := New(n, Process{})
	m.health.peers.Synced = true
	read := m.newFarmRead(noCache, 0)
	require.NoError(s.t, read.readFarm(s.t.Context(), n))
	m.farmState = read.farmState
	return m
}

func incomeOf(t *testing.T, m *Monitor, name string, epoch uint32) *pb.Income {
	s, err := m.farm.Find(name)
	require.NoError(t, err)
	return pb.IncomeOf(m.farm.Identity(s.Node).Income, epoch)
}

// At the start of each epoch of a real network, the expectation is compared with what go-spacemesh then paid.
func TestIncome_ExpectsWhatRecordedNetworksPaid(t *testing.T) {
	for _, recording := range vectors.Recordings(t) {
		s := seed(t, network.Fastnet())
		s.network.Genesis.Time = vectors.ReadManifest(t, recording).GenesisTime
		paid, blocks := make(map[wire.EpochID]map[string]float64), make(map[wire.LayerID]bool)
		for _, r := range vectors.Rows[struct {
			Node    vectors.Hex `json:"node_id"`
			Layer   wire.LayerID
			Subsidy uint64 `json:"layer_reward"`
		}](t, recording, "rewards") {
			epoch := s.network.Epoch(r.Layer)
			blocks[r.Layer] = true
			if paid[epoch] == nil {
				paid[epoch] = make(map[string]float64)
			}
			paid[epoch][hex.EncodeToString(r.Node[:4])] += float64(r.Subsidy)
		}
		atxs := vectors.Rows[struct {
			Node    vectors.Hex  `json:"node_id"`
			Publish wire.EpochID `json:"publish_epoch"`
			Units   uint64       `json:"effective_num_units"`
			Ticks   uint64       `json:"tick_count"`
		}](t, recording, "atxs")
		expectedSum, paidSum := make(map[string]float64), make(map[string]float64)
		for epoch := wire.EpochID(2); int(epoch) < 2+len(paid); epoch++ {
			var names []string
			for _, a := range atxs {
				if a.Publish == epoch-1 {
					names = append(names, hex.EncodeToString(a.Node[:4]))
					s.publish(a.Publish, a.Units, a.Ticks, names[len(names)-1])
				}
			}
			layers, whole := layersOf(&s.network, epoch), len(names) == len(paid[epoch])
			for layer := layers.From; layer <= layers.To; layer++ {
				whole = whole && blocks[layer]
			}
			if !whole { // the subsidy of an empty layer is burnt
				continue
			}
			start := s.network.Clock().Start(layers.From)
			s.step(start, activation.StepWaitPoet, epoch, "", names...)
			m, all := s.monitorAt(start), 0.0
			for _, name := range names {
				expectedSum[name] += float64(incomeOf(t, m, name, uint32(epoch)).Expected)
				paidSum[name], all = paidSum[name]+paid[epoch][name], all+paid[epoch][name]
			}
			require.InDelta(t, all, pb.IncomeOf(m.earnings.income.total, uint32(epoch)).Expected, 50, "smidge")
		}
		require.NotEmpty(t, paidSum)
		for name, sum := range paidSum {
			t.Logf("%s %s: expected %.0f, paid %.0f", recording, name, expectedSum[name], sum)
			require.InEpsilon(t, sum, expectedSum[name], 0.02, "chance decides who shares a layer")
		}
	}
}

// farmAfterGap returns mainnet a day after the gap of epoch 30, with an identity for each way to lose income.
func farmAfterGap(t *testing.T) (*seeded, time.Time) {
	s := seed(t, network.Mainnet())
	c := atx.CalendarOf(&s.network)
	opens, closes := c.RoundEnds(30), c.RoundStart(31)
	registered := []string{"well", "slow", "unregistered", "late", "no data", "no poet", "down", "stopped"}
	for epoch := wire.EpochID(28); epoch <= 29; epoch++ {
		s.publish(epoch, 16, 1000, append(registered, "halted")...)
		s.publish(epoch, 16*(5_400_000-9), 1000, "the network")
	}
	s.step(c.EpochStart(29), activation.StepInit, 0, "", "new", "halted")
	s.step(c.RoundStart(30), activation.StepWaitPoet, 30, "", registered...)
	s.step(opens, activation.StepWaitPoet, 30, "no PoET has returned a proof", "no poet")
	s.step(opens, activation.StepProve, 30, "", registered[:5]...)
	s.step(opens, activation.StepStopped, 0, "", "stopped")
	s.publish(30, 16, 1000, "well", "unregistered")
	s.publish(30, 16, 900, "slow")
	s.step(opens.Add(time.Hour), activation.StepPublished, 30, "", registered[:3]...)
	s.step(closes.Add(-time.Hour), activation.StepRegister, 31, "", registered[:3]...)
	s.step(closes, activation.StepWaitPoet, 31, "", "well", "slow")
	s.step(closes, activation.StepWaitWindow, 32, "", "unregistered")
	s.exec(`INSERT INTO activation.members SELECT 'a', string_agg(node_id, ''), 'a' FROM activation.steps;
		INSERT INTO activation.lease_holders VALUES ('a', 'infinity');
		INSERT INTO activation.signing_records (node_id, state, reason) VALUES (sha256('halted'), 'halted', 'copied');
		INSERT INTO activation.post_data (node_id, unavailable_reason) VALUES (sha256('no data'), 'gone');
		INSERT INTO activation.post_data (node_id, unavailable_reason) VALUES (sha256('late'), 'gone');
		UPDATE activation.post_data SET unavailable_reason = '' WHERE node_id = sha256('late');
		INSERT INTO activation.poet_rounds VALUES (29, 'http://a', 5), (30, 'http://a', 900), (30, 'http://b', 1000)`)
	s.exec(`UPDATE activation.interruptions
		SET began = $1, ended = CASE WHEN isfinite(ended) THEN $1::timestamptz + '1 hour' ELSE ended END`,
		c.EpochStart(29).Add(24*time.Hour))

	// Of four eligibilities, one was rewarded, one was not signed, and two are to come.
	first, proofs := int64(s.network.FirstLayer(30)), []byte(nil)
	for _, layer := range []int{1, 2, 4000, 4001} {
		proofs = append(proofs, (&wire.VrfSignature{byte(layer), byte(layer >> 8)})[:]...)
	}
	s.exec("INSERT INTO consensus.schedules VALUES (30, sha256('well'), sha256(''), 'beac', $1)", proofs)
	s.exec("INSERT INTO consensus.attempts SELECT generate_series($1::bigint, $1 + 3200), 'in_time'", first)
	s.exec(`INSERT INTO state.rewards (node_id, layer, coinbase, total_reward, layer_reward)
		VALUES (sha256('well'), $1, substr(sha256(''), 1, 24), 7, 7)`, first+1)
	return s, closes.Add(24 * time.Hour)
}

func TestIncome_LossesByCause(t *testing.T) {
	s, now := farmAfterGap(t)
	m := s.monitorAt(now)
	worth := func(epoch uint32) float64 { return subsidyOf(&s.network, wire.EpochID(epoch), 0) / 5_400_000 }
	for _, c := range []struct {
		name           string
		epoch          uint32
		expected, lost float64
		cause          outcome
	}{
		{"well", 30, 0.5, 0.25, notSigned}, {"well", 31, 1, 0, ""}, {"well", 32, 1, 0, ""},
		{"slow", 31, 0.9, 0.1, slowerPoet},
		{"unregistered", 31, 1, 0, ""}, {"unregistered", 32, 0, 1, "registration_missed"},
		{"late", 31, 1, 0, ""}, {"late", 32, 0, 1, "late_proof"},
		{"no data", 31, 0, 0, ""}, {"no data", 32, 0, 1, "data_missing"},
		{"no poet", 32, 0, 1, "no_poet_proof"}, {"down", 32, 0, 1, nodeDown}, {"stopped", 32, 0, 1, "stopped"},
		{"halted", 30, 3.0 / 14, 11.0 / 14, halted}, {"halted", 31, 0, 1, halted},
		{"new", 30, 0, 0, ""}, {"new", 32, 0, 0, ""},
	} {
		i, where := incomeOf(t, m, c.name, c.epoch), fmt.Sprint(c.name, " in ", c.epoch)
		require.InDelta(t, c.expected, float64(i.Expected)/worth(c.epoch), 1e-4, where)
		require.InDelta(t, c.lost, float64(i.Lost)/worth(c.epoch), 1e-4, where)
		if c.cause != "" {
			require.Len(t, i.Losses, 1, where)
			require.EqualValues(t, c.cause, i.Losses[0].Cause, where)
		}
	}
	require.EqualValues(t, 7, incomeOf(t, m, "well", 30).Paid)
	after := pb.IncomeOf(m.earnings.income.total, 32)
	require.InDelta(t, 7, float64(after.Lost)/worth(32), 1e-3)
	require.Len(t, after.Losses, 7)

	status, _ := m.status(now)
	require.Equal(t, []string{
		"http://b 1000 ticks for epoch 31, the best; the network average is 966",
		"http://a 900 ticks for epoch 31, 10.0% fewer than the best; the network average is 966",
	}, slicesx.Map(status.Poets, func(p **pb.PoetRound) string { return (*p).Poet + " " + (*p).Text() }))
	m.current.Store(&Snapshot{Status: status})
	require.Equal(t, 4*3, testutil.CollectAndCount(newIncomeMetrics(m), "smeshery_api_gateway_income_smh"))

	// The causes are still known when the epochs have come.
	m = s.monitorAt(now.Add(2 * 14 * 24 * time.Hour))
	require.Equal(t, "late proof", incomeOf(t, m, "late", 31).Losses[0].Words())
	require.Equal(t, "data missing", incomeOf(t, m, "no data", 31).Losses[0].Words())
}

// In a network of three local identities, what two of them lose goes to the third, so the node loses nothing.
func TestIncome_AtStakeStaysAfterALoss(t *testing.T) {
	s := seed(t, network.Mainnet())
	c := atx.CalendarOf(&s.network)
	s.publish(29, 16, 1000, "a", "b", "c")
	s.step(c.RoundEnds(30), activation.StepProve, 30, "", "a", "b", "c")
	s.publish(30, 16, 1000, "c")
	for _, now := range []time.Time{c.EpochStart(31).Add(-time.Hour), c.EpochStart(31).Add(time.Hour)} {
		m := s.monitorAt(now)
		a, err := m.farm.Find("a")
		require.NoError(t, err)
		require.InEpsilon(t, subsidyOf(&s.network, 31, 0)/3, m.earnings.income.entitled[targetOf{a.Node, 31}], 1e-6)
	}
}

func TestIncome_SmallChangesAreNotWatched(t *testing.T) {
	with := func(expected uint64) *pb.Identity { return &pb.Identity{Income: []*pb.Income{{Expected: expected}}} }
	require.False(t, differs(with(1000), with(995), time.Time{}))
	require.True(t, differs(with(1000), with(980), time.Time{}))
}

// Half of the identities have missed the ATX for the current epoch.
func BenchmarkIncome(b *testing.B) {
	s, names := seed(b, network.Mainnet()), make([]string, 10_000)
	for i := range names {
		names[i] = fmt.Sprint(i)
	}
	now := atx.CalendarOf(&s.network).EpochStart(30)
	for epoch := wire.EpochID(25); epoch < 29; epoch++ {
		s.publish(epoch, 16, 1000, names...)
		s.step(now, activation.StepProve, epoch+1, "", names...)
	}
	s.publish(29, 16, 1000, names[:len(names)/2]...)
	s.step(now, activation.StepWaitPoet, 30, "", names...)
	s.exec("ANALYZE")
	m := s.monitorAt(now)
	for b.Loop() {
		require.NoError(b, m.earnings.readIncome(b.Context(), s.reader, m.farm.rows))
	}
}

// The only identity has one eligibility in the first layer, which pays it all, and seven in the last one.
func TestIncome_ExpectsAtMostTheSubsidy(t *testing.T) {
	s := seed(t, network.Fastnet())
	s.network.Genesis.Time = time.Unix(1e9, 0)
	first := s.network.FirstLayer(3)
	now, all := s.network.Clock().Start(first+1), subsidyOf(&s.network, 3, 0)
	s.publish(2, 4, 1000, "only")
	s.step(now, activation.StepWaitPoet, 3, "", "only")
	proofs := slices.Concat(new(wire.VrfSignature)[:], slices.Repeat((&wire.VrfSignature{3})[:], 7))
	s.exec("INSERT INTO consensus.schedules VALUES (3, sha256('only'), sha256(''), 'beac', $1)", proofs)
	s.exec(`INSERT INTO state.rewards (node_id, layer, coinbase, total_reward, layer_reward)
		VALUES (sha256('only'), $1, substr(sha256(''), 1, 24), $2, $2)`,
		int64(first), int64(all-subsidyOf(&s.network, 3, first)))
	require.InDelta(t, all, incomeOf(t, s.monitorAt(now), "only", 3).Expected, 1)
}

// The share of an ATX does not depend on the ticks of the epoch before it.
func TestIncome_OfAnEpochWithFewerTicks(t *testing.T) {
	s := seed(t, network.Fastnet())
	s.network.Genesis.Time = time.Unix(1e9, 0)
	now, all := s.network.Clock().Start(s.network.FirstLayer(4)-1), subsidyOf(&s.network, 4, 0)
	s.publish(2, 4, 1000, "ours", "theirs")
	s.publish(3, 4, 250, "ours")
	s.step(now, activation.StepWaitPoet, 4, "", "ours")
	require.InDelta(t, all/5, incomeOf(t, s.monitorAt(now), "ours", 4).Expected, 1, "the other may repeat its weight")
	s.publish(3, 4, 250, "theirs")
	require.InDelta(t, all/2, incomeOf(t, s.monitorAt(now), "ours", 4).Expected, 1)
}
