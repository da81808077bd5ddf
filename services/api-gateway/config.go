package apigateway

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/schedule"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
	"github.com/smeshery/smeshery/services/api-gateway/internal/console"
	"github.com/smeshery/smeshery/services/api-gateway/internal/serve"
)

// Config configures the gateway. Start from DefaultConfig: an empty address disables its
// listener.
type Config struct {
	// Network has the parameters of the network; required.
	Network network.Params
	// Schedules are those of activation; default the network's times.
	Schedules schedule.Set
	// Standalone: the node is the whole network, so that having no peers is no problem.
	Standalone bool
	// Version and Build are those that NodeService returns.
	Version string
	Build   string

	// Addresses, host:port (spec 09 §2.1).
	PublicListener  string
	PrivateListener string
	PostListener    string
	TLSListener     string
	JSONListener    string

	// Socket is the path of a Unix socket with smeshery.v1, for the commands of this process's user; empty is none.
	// Nothing else may be in its directory.
	Socket string

	// Names of services (spec 09 §2.1).
	PublicServices  []string
	PrivateServices []string
	PostServices    []string
	TLSServices     []string

	// PEM files of the tls listener: clients must show a certificate of TLSCA.
	TLSCA   string
	TLSCert string
	TLSKey  string

	// PrivateAuth is how clients of the private listener authenticate: AuthToken,
	// AuthMTLS or AuthNone.
	PrivateAuth string
	// PrivateCA is the authority of operators' certificates, for AuthMTLS; empty is
	// TLSCA. The listener's own certificate is TLSCert.
	PrivateCA string
	// Token is the secret that clients send with AuthToken. They read it from the file
	// TokenFile.
	Token     string
	TokenFile string

	// CORSOrigins may call the JSON gateway from browsers; "*" is all.
	CORSOrigins []string

	ReceiveSize int
	SendSize    int

	// ConnLimits limits the connections of each listener.
	ConnLimits connlimit.Limits
	// PublicReceiveSize is the limit of the public and JSON listeners, if it is lower
	// than ReceiveSize.
	PublicReceiveSize int
	// Budget limits the calls of the public and JSON listeners together.
	Budget Budget

	// QueryTimeout is the longest duration of a unary call.
	QueryTimeout time.Duration
	// SmesherStreamInterval is how often SmesherService streams its status.
	SmesherStreamInterval time.Duration

	// Data is how this node creates PoST data, for SmesherService.PostSetupStatus.
	Data contract.DataOptions

	// CheckpointDir stores the checkpoints that operators request.
	CheckpointDir string

	// Console configures the operator's web page; it is off by default.
	Console ConsoleConfig
	// Webhook configures where problems are sent; it is off by default.
	Webhook WebhookConfig
}

// ConsoleConfig configures the console's listener, and how its users authenticate.
type ConsoleConfig = console.Config

// Budget limits all calls of all clients together. One client, which is an IP address or
// a /64 of IPv6, gets no more of a resource than it leaves free for others.
type Budget = budget.Limits

// Default services of the listeners. The v2beta1 services are on the same listeners as
// v2alpha1 (spec 09 §4).
var (
	defaultPublic = []string{
		"global", "mesh", "transaction", "node", "activation",
		"activation_v2alpha1", "reward_v2alpha1", "network_v2alpha1", "node_v2alpha1", "layer_v2alpha1",
		"transaction_v2alpha1", "account_v2alpha1", "malfeasance_v2alpha1",
		"activation_v2beta1", "reward_v2beta1", "network_v2beta1", "node_v2beta1", "layer_v2beta1",
		"transaction_v2beta1", "account_v2beta1", "malfeasance_v2beta1",
	}
	defaultPrivate = []string{
		"admin", "smesher", "debug", ownAPI,
		"activation_stream_v2alpha1", "reward_stream_v2alpha1", "layer_stream_v2alpha1",
		"transaction_stream_v2alpha1", "malfeasance_stream_v2alpha1",
		"activation_stream_v2beta1", "reward_stream_v2beta1", "layer_stream_v2beta1",
		"transaction_stream_v2beta1", "malfeasance_stream_v2beta1",
	}
	defaultPost = []string{"post", "postInfo"}
)

// DefaultConfig returns the defaults of spec 09 §2. The post listener is off, since the
// activation service opens it.
func DefaultConfig() Config {
	limits := serve.DefaultLimits()
	return Config{
		PublicListener:        "0.0.0.0:9092",
		PrivateListener:       "127.0.0.1:9093",
		PrivateAuth:           AuthToken,
		PublicServices:        append([]string(nil), defaultPublic...),
		PrivateServices:       append([]string(nil), defaultPrivate...),
		PostServices:          append([]string(nil), defaultPost...),
		TLSServices:           append([]string(nil), defaultPost...),
		CORSOrigins:           []string{""},
		ReceiveSize:           limits.Receive,
		SendSize:              limits.Send,
		ConnLimits:            connlimit.DefaultLimits(),
		PublicReceiveSize:     1 << 20,
		Budget:                budget.DefaultLimits(),
		QueryTimeout:          30 * time.Second,
		SmesherStreamInterval: time.Second,
		CheckpointDir:         filepath.Join(os.TempDir(), "smeshery-checkpoints"),
	}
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
	if d.Registry == nil {
		d.Registry = prometheus.NewRegistry()
	}
	if d.Now == nil {
		d.Now = time.Now
	}
	return nil
}

func (c *Config) limits(listener string) serve.Limits {
	l := serve.DefaultLimits()
	l.Receive, l.Send = c.ReceiveSize, c.SendSize
	if listener == serve.Public {
		l.Receive = min(l.Receive, c.PublicReceiveSize)
	}
	return l
}

// Validate returns all problems.
func (c *Config) Validate() error {
	var errs []error
	if err := errors.Join(c.limits(serve.Public).Validate(), c.Budget.Validate()); err != nil {
		errs = append(errs, err)
	}
	if err := c.ConnLimits.Validate(); err != nil {
		errs = append(errs, err)
	}
	if c.QueryTimeout <= 0 || c.SmesherStreamInterval <= 0 {
		errs = append(errs, errors.New("timeouts and intervals must be positive"))
	}
	if c.TLSListener != "" && (c.TLSCA == "" || c.TLSCert == "" || c.TLSKey == "") {
		errs = append(errs, errors.New("the tls listener needs grpc-tls-ca-cert, grpc-tls-cert and grpc-tls-key"))
	}
	if c.JSONListener != "" && len(c.PublicServices) == 0 {
		errs = append(errs, errors.New("start json server without public services"))
	}
	errs = append(errs, c.validatePrivate()...)
	errs = append(errs, c.Console.Validate(), c.Webhook.Validate())
	return errors.Join(errs...)
}
