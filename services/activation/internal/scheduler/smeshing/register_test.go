package smeshing

import (
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/platform/store/storetest"
	"github.com/smeshery/smeshery/pkg/poet"
	"github.com/smeshery/smeshery/pkg/poet/rest"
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
