package smeshing

import (
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/poets/poetstest"
)

// requireRegistered opens the first window for registrations and waits for a fault in it. Then it
// moves the clock to shortly before the round begins, where all identities must have registered.
func (w *process) requireRegistered(t *testing.T, happened func() bool) {
	t.Helper()
	eventually := func(done func() bool) { require.Eventually(t, done, 20*time.Second, time.Millisecond) }
	eventually(func() bool { return w.count(t, "steps WHERE step = 'waiting_for_window'") == len(w.keys) })
	w.clock.Set(w.calendar.WindowOpens(1))
	eventually(happened)
	w.clock.Set(w.calendar.RoundStart(1).Add(-2 * time.Second))
	eventually(func() bool { return w.count(t, "registrations") == len(w.keys) })
}

func TestRegister_RequestWithoutReply(t *testing.T) {
	for _, path := range []string{"/v1/pow_params", "/v1/submit"} {
		t.Run(path, func(t *testing.T) {
			t.Parallel()
			p := newSite(t, testNetwork(), 3, 300)
			var hung atomic.Bool
			p.intercept = func(r *http.Request) error {
				if r.URL.Path == path && hung.CompareAndSwap(false, true) {
					<-r.Context().Done()
				}
				return r.Context().Err()
			}
			p.start(t, newDB(t), nil, nil).requireRegistered(t, hung.Load)
		})
	}
}

// hangOnce makes the first insert into a table wait for an hour.
const hangOnce = `CREATE SEQUENCE activation.inserts;
	CREATE FUNCTION activation.hang() RETURNS trigger LANGUAGE plpgsql SECURITY DEFINER AS $$ BEGIN
		PERFORM pg_sleep(3600) WHERE nextval('activation.inserts') = 1;
		RETURN NULL;
	END $$;
	CREATE TRIGGER hang BEFORE INSERT ON activation.%s EXECUTE FUNCTION activation.hang()`

func TestRegister_StatementWithoutReply(t *testing.T) {
	for _, table := range []string{"challenges", "audit"} {
		t.Run(table, func(t *testing.T) {
			t.Parallel()
			url := storetest.URL(t, schema)
			admin := storetest.Open(t, url, "")
			p, db := newSite(t, testNetwork(), 3, 300), storetest.Open(t, url, schema.Name)
			g := p.newGuard(t, db, nil)
			require.NoError(t, g.Generated(t.Context(), g.All()...)) // it writes to the audit, too
			_, err := admin.Exec(t.Context(), fmt.Sprintf(hangOnce, table))
			require.NoError(t, err)
			w := p.start(t, db, nil, nil)
			w.requireRegistered(t, func() (hung bool) {
				err := admin.QueryRow(t.Context(), "SELECT is_called FROM activation.inserts").Scan(&hung)
				return err == nil && hung
			})
		})
	}
}

// The next layer begins with the round, which is too late for a retry.
func TestRegister_FailureInTheLastLayer(t *testing.T) {
	var failed atomic.Bool
	w := newSite(t, testNetwork(), 3, 300).start(t, newDB(t), nil, func(place string) error {
		if place == "before challenge" && failed.CompareAndSwap(false, true) {
			return errors.New("connection reset")
		}
		return nil
	})
	layers := w.calendar.Clock
	require.Equal(t, layers.LayerAt(w.calendar.WindowOpens(1)), layers.LayerAt(w.calendar.RoundStart(1).Add(-1)))
	w.requireRegistered(t, func() bool { return w.count(t, "steps WHERE message <> ''") == 1 })
}

// A PoET rejects a proof of work with outdated parameters as invalid, not as unauthorized.
func TestRegister_OutdatedPowParams(t *testing.T) {
	p := newSite(t, testNetwork(), 3, 300)
	var sent atomic.Bool
	p.poets[0].Tamper(func(r *http.Request, out *rest.Response) {
		if r.URL.Path == "/v1/pow_params" && sent.CompareAndSwap(false, true) {
			out.Body = rest.PowParamsBody(poet.PowParams{Challenge: []byte("outdated"), Difficulty: 4})
		}
	})
	p.start(t, newDB(t), nil, nil).requireRegistered(t, sent.Load)
}

// Postgres rejects the rows for one PoET for ever. The status names that PoET, and the other one is used.
func TestRegister_PermanentErrorOfPostgres(t *testing.T) {
	url := storetest.URL(t, schema)
	p := newSite(t, testNetwork(), 2, 300)
	other := poetstest.Start(t, p.clock, &p.network, 900).URL
	p.others = []string{other}
	_, err := storetest.Open(t, url, "").Exec(t.Context(), fmt.Sprintf(
		"ALTER TABLE activation.registrations ADD CHECK (1 / (poet <> '%s')::int = 1)", other))
	require.NoError(t, err)
	w := p.start(t, storetest.Open(t, url, schema.Name), nil, nil)
	registry := w.deps.Registry.(*prometheus.Registry)
	w.requireRegistered(t, func() bool {
		return gathered(t, registry)["smeshery_activation_poet_failing_identities "+other+" request failed"] == 2
	})
	w.drive(t, func() bool { return w.published(t) == 2 })
	require.Equal(t, 2, w.count(t, "atxs WHERE publish_epoch = 1"))
}

// One PoET accepts at once. The requests to the other one hang, and are repeated soon although the window is long.
func TestRegister_ContinuesAfterAnotherPoetAccepted(t *testing.T) {
	n := testNetwork()
	n.LayerDuration, n.Poet.PhaseShift, n.Poet.GracePeriod = time.Hour, 2*time.Hour, time.Hour
	p := newSite(t, n, 3, 300, 700)
	var available, asked atomic.Bool
	p.intercept = func(r *http.Request) error {
		if "http://"+r.URL.Host == p.poets[1].URL && r.URL.Path == atSubmit && !available.Load() {
			asked.Store(true)
			<-r.Context().Done()
		}
		return r.Context().Err()
	}
	w := p.start(t, newDB(t), nil, nil)
	w.awaitRows(t, "steps WHERE step = 'waiting_for_window'")
	p.clock.Set(w.calendar.WindowOpens(1))
	w.awaitRows(t, "steps WHERE step = 'waiting_for_poet'")
	await(t, "a request hangs", asked.Load)
	available.Store(true)
	p.clock.Set(p.clock.Now().Add(poets.MaxTry))
	w.awaitRows(t, "registrations WHERE poet = '"+p.poets[1].URL+"'")
}

// An identity whose step hangs delays the registrations of the others by only a part of the window.
func TestRegister_BesideIdentityThatHangs(t *testing.T) {
	p := newSite(t, operatorNetwork(t), 2, 600)
	w := p.start(t, newDB(t), nil, nil)
	w.awaitRows(t, "steps WHERE step = 'waiting_for_window'")
	defer w.urgentWork.Begin()()
	opens := w.calendar.WindowOpens(1)
	p.clock.Set(opens)
	w.awaitRows(t, "audit WHERE event = 'signed'")
	require.Zero(t, w.count(t, "registrations"))
	half := opens.Add(w.calendar.RoundStart(1).Sub(opens) / 2)
	p.clock.Set(half)
	w.awaitRows(t, "registrations")
}
