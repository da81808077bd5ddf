package activation

import (
	"runtime"
	"time"

	"github.com/smeshery/smeshery/internal/engine/postdata"
	"github.com/smeshery/smeshery/internal/platform/keyfile"
	"github.com/smeshery/smeshery/pkg/network"
)

// Smeshing configures identity workers. Zero values are the network's defaults (spec 04 §3).
type Smeshing struct {
	// Off makes the supervised identity wait until an operator starts smeshing.
	Off bool
	// InitKeys are the key files of identities whose PoST data post-workers initialize, with Units
	// units; 0 is the network's minimum. Other identities wait for their post-services.
	InitKeys keyfile.Patterns
	Units    uint32
	// DataRoots are the directories below which operators may place that data, also over the API.
	// Post-workers check their own settings as well; empty allows all here.
	DataRoots postdata.Roots
	// RequestTimeout bounds requests to PoETs, except registrations.
	RequestTimeout time.Duration
	// RetryDelay and MaxRetries are those of one request; RetryInterval is the pause of an identity
	// after all PoETs failed.
	RetryDelay, RetryInterval time.Duration
	MaxRetries                int
	// InfoTTL and PowParamsTTL are how long replies of PoETs are cached.
	InfoTTL, PowParamsTTL time.Duration
	// These are for requests to certifiers.
	CertifierRetries                            int
	CertifierRetryDelay, CertifierMaxRetryDelay time.Duration
	// Registrations is how many identities register with a PoET at a time; default 64.
	Registrations int
	// PowWorkers is how many proofs of work are solved at a time; default half of the cores.
	PowWorkers int
}

// shortLayers is the layer duration below which a network gets the short defaults of tests.
const shortLayers = time.Minute

func (s *Smeshing) setDefaults(n *network.Params) {
	long := n.LayerDuration >= shortLayers
	or := func(v *time.Duration, slow, fast time.Duration) {
		switch {
		case *v > 0:
		case long:
			*v = slow
		default:
			*v = fast
		}
	}
	or(&s.RequestTimeout, n.Poet.RequestTimeout, n.Poet.RequestTimeout)
	or(&s.RequestTimeout, 10*time.Minute, 12*time.Second)
	or(&s.RetryDelay, 10*time.Second, time.Second)
	or(&s.RetryInterval, n.Hare3.PreroundDelay, time.Second)
	or(&s.InfoTTL, 5*time.Minute, time.Minute)
	or(&s.PowParamsTTL, 5*time.Minute, 10*time.Second)
	or(&s.CertifierRetryDelay, time.Second, time.Second)
	or(&s.CertifierMaxRetryDelay, 30*time.Second, 30*time.Second)
	count := func(v *int, def int) {
		if *v <= 0 {
			*v = def
		}
	}
	count(&s.MaxRetries, map[bool]int{true: 10, false: 3}[long])
	count(&s.CertifierRetries, 5)
	count(&s.Registrations, 64)
	count(&s.PowWorkers, max(1, runtime.GOMAXPROCS(0)/2))
}
