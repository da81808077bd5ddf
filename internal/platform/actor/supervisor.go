package actor

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"github.com/smeshery/smeshery/internal/platform/health"
)

// serverBackoff is for actors that fail when Postgres or NATS are unavailable.
var serverBackoff = Backoff{Initial: 100 * time.Millisecond, Max: 30 * time.Second, ResetAfter: time.Minute}

// Supervisor restarts actors that fail. All fields are optional.
type Supervisor struct {
	Backoff Backoff
	Log     *slog.Logger
	// Restarts is a prometheus.Counter.
	Restarts interface{ Inc() }
}

// Supervise calls f until it returns nil or ctx ends. If f fails or panics, it is called again after a backoff. The
// name is for logs and problems.
func (s Supervisor) Supervise(ctx context.Context, name string, f func(context.Context) error) {
	backoff := cmp.Or(s.Backoff, serverBackoff)
	for failures := 1; ; failures++ {
		began := time.Now()
		err := Safely(func() error {
			ctx, cancel := context.WithCancel(ctx)
			defer cancel() // a panic may have skipped the code that ends what f started
			return f(ctx)
		})
		if err == nil || ctx.Err() != nil {
			return
		}
		if time.Since(began) >= backoff.ResetAfter {
			failures = 1
		}
		if s.Restarts != nil {
			s.Restarts.Inc()
		}
		pause := backoff.Pause(failures)
		health.Of(s.Log).Until(ctx).Call(health.WorkFailing, "running "+name, err)
		if s.Log != nil {
			s.Log.Error("actor failed; restarting", "actor", name, "failures", failures, "pause", pause, "err", err)
		}
		if Sleep(ctx, pause) != nil {
			return
		}
	}
}
