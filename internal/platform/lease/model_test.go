package lease_test

import (
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/clock/clocktest"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/testutil/needs"
)

var (
	modelRounds = flag.Int("rounds", 1000, "how many rounds the test of the model has")
	modelSeed   = flag.Uint64("seed", 1, "the seed of the model's actions")
)

// model has processes that compete for a few leases. In each round all of them act at the same time.
type model struct {
	t         *testing.T
	db        *store.DB
	clock     *clocktest.Manual
	rand      *rand.Rand
	names     []string
	processes [4]*process
	// grants has each acquisition.
	grants sync.Map
}

type process struct {
	*lease.Holder
	name     string
	impaired bool
}

func (m *model) start(index int) {
	p := &process{name: fmt.Sprint(index)}
	cfg := lease.Config{
		Process:  lease.Process{Replica: p.name, LeaseTTL: ttl, LeaseClock: m.clock},
		Impaired: func() bool { return p.impaired },
		Changed: func(c lease.Change) {
			if c.Event != lease.Acquired {
				return
			}
			if _, repeated := m.grants.LoadOrStore(c, true); repeated {
				m.t.Errorf("term %d of %s was granted twice", c.Term, c.Name)
			}
		},
	}
	if index == 0 {
		cfg.ExclusiveID = "sole"
	}
	var err error
	p.Holder, err = lease.New(m.db, cfg, nil)
	require.NoError(m.t, err)
	m.processes[index] = p
}

// nextAction changes a process at random, and returns what it does in Postgres.
func (m *model) nextAction(index int) func() error {
	p := m.processes[index]
	name := m.names[m.rand.IntN(len(m.names))]
	switch n := m.rand.IntN(100); {
	case n < 55:
		p.impaired = n < 5
		p.Request(name)
		return func() error { return p.Renew(m.t.Context()) }
	case n < 70:
		return func() error { return p.Resign(m.t.Context(), name) }
	case n < 78:
		_ = p.Resign(cancelled(), name)
	case n < 80:
		m.start(index)
	}
	return func() error { return nil }
}

// requireTrustIsBacked requires that a process trusts only leases that no other process can acquire.
func (m *model) requireTrustIsBacked(round int) {
	type grant struct {
		Name, Replica string
		Term          lease.Term
	}
	current, err := store.Set[grant](m.t.Context(), m.db, `SELECT name, split_part(holder, '/', 1), term
		FROM lease JOIN lease_holders USING (holder) WHERE released_at IS NULL AND expires_at > clock.now()`)
	require.NoError(m.t, err)
	for _, p := range m.processes {
		for name, term := range trusted(p.Holder, m.names...) {
			require.Contains(m.t, current, grant{name, p.name, term}, "round %d", round)
		}
	}
}

func TestModel_NoTwoProcessesTrustALease(t *testing.T) {
	needs.Time(t)
	t.Parallel()
	m := &model{t: t, rand: rand.New(rand.NewPCG(*modelSeed, 0)), names: identities(6)}
	m.db, m.clock = newDatabase(t)
	for i := range m.processes {
		m.start(i)
	}
	for round := range *modelRounds {
		m.clock.Advance(time.Duration(m.rand.IntN(6)) * renewal)
		var running sync.WaitGroup
		errs := make([]error, len(m.processes))
		for i := range m.processes {
			act := m.nextAction(i)
			running.Go(func() { errs[i] = act() })
		}
		running.Wait()
		require.NoError(t, errors.Join(errs...), "round %d", round) // a deadlock would be an error
		m.requireTrustIsBacked(round)
	}
	moves, err := store.Query[int](t.Context(), m.db, "SELECT sum(term)::bigint FROM lease").One()
	require.NoError(t, err)
	t.Logf("%d acquisitions in %d rounds", moves, *modelRounds)
	require.Greater(t, moves, *modelRounds/2, "leases that do not move prove nothing")
}
