package smeshing

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/testutil/needs"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// An identity publishes one ATX in each epoch, of either version.
func TestWorker_PublishesInEveryEpoch(t *testing.T) {
	needs.Time(t)
	for _, version := range []uint8{1, 2} {
		t.Run(fmt.Sprintf("v%d", version), func(t *testing.T) {
			n := testNetwork()
			n.ATXVersions = []network.ATXVersion{{Epoch: 0, Version: version}}
			p := newSite(t, n, 1, 300, 700)
			w := p.start(t, newDB(t), nil, nil)
			w.drive(t, func() bool { return w.published(t) == 3 })
			list := w.atxs(t)
			require.Len(t, list, 3)
			for i, a := range list {
				require.EqualValues(t, i+1, a.Publish)
				m, err := atx.Decode([]byte(a.Blob), n.ATXVersions)
				require.NoError(t, err)
				require.Equal(t, version, m.Version())
				require.Equal(t, w.cfg.Coinbase, m.Coinbase())
			}
			require.Equal(t, 3, w.count(t, "atxs WHERE tick_count = 7"), "the longer proof wins")
			require.Equal(t, 6, w.count(t, "poet_rounds WHERE publish_epoch <= 3 AND ticks IN (3, 7)"))
			require.Zero(t, w.count(t, "niposts"))
			require.Zero(t, p.disk.limits[0], "no epoch waits for the first proof")
			require.True(t, w.calendar.PublishEnds(1).Equal(p.disk.limits[1]))
			w.sane(t)
			for kind, n := range map[string]int{
				"init_start": 1, "init_complete": 1, "post_start": 4, "post_complete": 4, "poet_registered": 6,
				"poet_wait_proof": 3, "poet_proof_downloaded": 6, "poet_best_proof": 3,
				"atx_published": 3, "activation_stored": 3,
			} {
				require.GreaterOrEqual(t, w.count(t, "outbox WHERE subject = 'events.activation."+kind+"'"), n, kind)
			}
		})
	}
}

func TestWorker_OwnCoinbase(t *testing.T) {
	needs.Time(t)
	n := testNetwork()
	w := newSite(t, n, 2, 300).start(t, newDB(t), nil, nil)
	w.drive(t, func() bool { return w.published(t) >= 2 })
	own := wire.Address{9: 1}
	_, err := w.deps.DB.Exec(t.Context(),
		"INSERT INTO identity_options SELECT node_id, '', 0, $1, '' FROM atxs LIMIT 1", own[:])
	require.NoError(t, err)
	w.drive(t, func() bool { return w.published(t) >= 6 })
	require.Equal(t, 1, w.count(t, "atxs JOIN identity_options USING (node_id, coinbase) WHERE publish_epoch = 3"))
	require.Equal(t, 1, w.count(t, "atxs JOIN identity_options USING (coinbase) WHERE publish_epoch = 3"),
		"the other has the node's coinbase")
}

func TestWorker_WaitsForACoinbase(t *testing.T) {
	w := newSite(t, testNetwork(), 1, 300).start(t, newDB(t), func(c *Config) {
		c.Coinbase, c.CheckCoinbase = wire.Address{}, true
	}, nil)
	w.drive(t, func() bool { return w.published(t)+w.count(t, "steps WHERE steps::text LIKE '%no coinbase%'") > 0 })
	require.Zero(t, w.published(t))
	w.SetCoinbase(wire.Address{9: 1})
	w.drive(t, func() bool { return w.published(t) > 0 })
	require.Equal(t, w.count(t, "atxs"), w.count(t, "atxs WHERE get_byte(coinbase, 9) = 1"))
}

// After a crash between any two steps, the next process makes the same ATXs, byte by byte.
func TestWorker_CrashBetweenSteps(t *testing.T) {
	needs.Time(t)
	p := newSite(t, testNetwork(), 1, 300)
	var places []string
	w := p.start(t, newDB(t), nil, func(place string) error { places = append(places, place); return nil })
	w.drive(t, func() bool { return w.published(t) >= 2 })
	w.stop()
	want := w.atxs(t)
	last, fixed := 0, 0
	for i, place := range places {
		switch place {
		case "after publish":
			last = i
		case "after nipost":
			fixed = i
		}
	}
	for at := range places[:last+1] {
		t.Run(fmt.Sprintf("%d/%s", at, places[at]), func(t *testing.T) {
			p.clock.Set(p.network.Genesis.Time)
			db, n, died := newDB(t), 0, make(chan struct{})
			w := p.start(t, db, nil, func(string) error {
				n++
				if n == at+1 {
					close(died)
				}
				if n > at {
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
			w = p.start(t, db, func(c *Config) {
				if at >= fixed { // now it must not matter
					c.Coinbase[0]++
				}
			}, nil)
			w.drive(t, func() bool { return len(w.atxs(t)) >= 2 && w.published(t) >= 2 })
			require.Equal(t, want, w.atxs(t)[:2])
			w.sane(t)
		})
	}
}
