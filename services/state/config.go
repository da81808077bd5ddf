package state

import (
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/network"
)

// Config configures the service. A zero value selects the default of its field, where
// there is one.
type Config struct {
	// Network has the parameters of the network; required.
	Network network.Params
	// Rules are stored for the processes of the node, which compare their settings with them at a start; optional.
	Rules string
	lease.Process
	// Repair is how often a stale mempool is reloaded; default 5 s.
	Repair time.Duration
	// KeptUnexecuted is the number of transactions without a block that are kept outside the mempool; default 200,000.
	KeptUnexecuted int
}

// Deps are the dependencies of the service. Log and Registry may be nil.
type Deps struct {
	// DB is a pool of the schema "state".
	DB *store.DB
	// Bus is a connection as contract.StateService.
	Bus      *bus.Conn
	Log      *slog.Logger
	Registry prometheus.Registerer
	// Now is the wall clock, time.Now if nil. It gives the timestamps of transactions and
	// events.
	Now func() time.Time
}

// cachedAccounts is the most accounts in the cache, some 250 bytes each.
const cachedAccounts = 400_000

// validate returns all problems at once.
func (c *Config) validate(deps Deps) error {
	var errs []error
	if err := c.Network.Genesis.Validate(); err != nil {
		errs = append(errs, fmt.Errorf("network: %w", err))
	}
	if c.Network.LayersPerEpoch == 0 {
		errs = append(errs, errors.New("network: layers per epoch must be positive"))
	}
	if deps.DB == nil || deps.DB.Schema() != schemaName {
		errs = append(errs, errors.New("database pool required, of schema "+schemaName))
	}
	if deps.Bus == nil || deps.Bus.Service() != contract.StateService {
		errs = append(errs, errors.New("bus connection required, as "+contract.StateService))
	}
	return errors.Join(errs...)
}
