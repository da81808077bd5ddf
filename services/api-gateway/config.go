package apigateway

import (
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/diagnostics"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
	"github.com/smeshery/smeshery/services/api-gateway/internal/console"
	"github.com/smeshery/smeshery/services/api-gateway/internal/serve"
	"github.com/smeshery/smeshery/services/api-gateway/internal/webhook"
)

// Config configures the gateway.
type Config struct {
	// Network has the parameters of the network; required.
	Network network.Params
	// Schedules are the PoET schedules that activation uses. The default has the network's times.
	Schedules schedule.Set
	// Standalone: the node is the whole network, so that having no peers is no problem.
	Standalone bool
	// Setup is how the node is run, and Replica names this process. Both are for the texts of problems.
	Setup   problems.Setup
	Replica string
	// Version and Build are those that NodeService returns.
	Version string
	Build   string

	settings.API
	settings.Gateway
	// ConsoleAnyPort lets the console use a free port if its own is taken.
	ConsoleAnyPort bool
	// Socket is the path of a Unix socket for the commands of this process's user; empty is none.
	// Nothing else may be in its directory.
	Socket string
	// TokenFile has the secret that clients send with AuthToken.
	TokenFile string
	// ConnLimits limits the connections of each listener.
	ConnLimits connlimit.Limits
	// Data is how this node creates PoST data, for SmesherService.PostSetupStatus.
	Data contract.DataOptions
	// CheckpointDir stores the checkpoints that operators request.
	CheckpointDir string
}

// Pages returns the configuration of the console.
func (c *Config) Pages() *console.Config {
	return &console.Config{Console: c.Console, AnyPort: c.ConsoleAnyPort, Standalone: c.Standalone}
}

// Deps are the dependencies of the gateway.
type Deps struct {
	// DB is a pool that may read the tables of all services; spec 09 §1.4 has 16
	// connections by default.
	DB *store.DB
	// Bus is connected as contract.APIService.
	Bus *bus.Conn
	// Log and Registry may be nil.
	Log      *slog.Logger
	Registry prometheus.Registerer
	// Now is the clock; nil is time.Now.
	Now func() time.Time
	// Levels are the log levels that DebugService changes; nil has no modules.
	Levels *telemetry.Levels
	// Stop ends the process, for AdminService.Recover; if nil, Recover fails.
	Stop func()
	// Starting returns the services of this process that were not ready yet, with the reasons; may be nil.
	Starting func() map[string]string
	// DatabaseStartErr returns why the Postgres of this process does not start again; may be nil.
	DatabaseStartErr func() error
	// Diagnostics are those of this process; if nil, there is no SupportService.
	Diagnostics *diagnostics.Process

	backends *backends
}

func (d *Deps) setDefaults() error {
	if d.DB == nil || d.Bus == nil {
		return errors.New("deps: DB and Bus are required")
	}
	if d.Bus.Service() != contract.APIService {
		return fmt.Errorf("deps: expected a bus connection as %[2]s, got %[1]s", d.Bus.Service(), contract.APIService)
	}
	if d.Log == nil {
		d.Log = slog.New(slog.DiscardHandler)
	}
	if d.Now == nil {
		d.Now = time.Now
	}
	return nil
}

func (c *Config) limits(listener string) serve.Limits {
	l := serve.Limits{Receive: c.ReceiveSize, Send: c.SendSize}
	if listener == serve.Public {
		l.Receive = min(l.Receive, c.PublicReceiveSize)
	}
	return l
}

// Validate returns all problems.
func (c *Config) Validate() error {
	errs := []error{c.limits(serve.Public).Validate(), budget.Limits(c.Budget).Validate()}
	if c.SmesherStreamInterval <= 0 {
		errs = append(errs, errors.New("timeouts and intervals must be positive"))
	}
	hasTLSFiles := c.TLSCACert != "" && c.TLSCert != "" && c.TLSKey != ""
	if c.TLSListener != "" && !hasTLSFiles {
		errs = append(errs, errors.New("the tls listener needs grpc-tls-ca-cert, grpc-tls-cert and grpc-tls-key"))
	}
	if c.JSONListener != "" && len(c.PublicServices) == 0 {
		errs = append(errs, errors.New("start json server without public services"))
	}
	errs = append(errs, c.validatePrivate()...)
	errs = append(errs, c.Pages().Validate(), (*webhook.Config)(&c.Webhook).Validate())
	return errors.Join(errs...)
}
