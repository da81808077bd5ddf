package activation

import (
	"cmp"
	"runtime"
	"time"

	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/engine/postdata"
	"github.com/smeshery/smeshery/pkg/network"
)

// Smeshing configures identity workers. Retries and TTLs are used as they are: 0 is none.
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
	// CheckInterval is how often a sample of each identity's labels is checked.
	CheckInterval time.Duration
	// RetryDelay and MaxRetries are those of one request; RetryInterval is the pause of an identity
	// after all PoETs failed, by default hare's preround delay, or 1 s with short layers.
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

func (s *Smeshing) setDefaults(n *network.Params) {
	if s.RetryInterval <= 0 {
		s.RetryInterval = time.Second
		if n.LayerDuration >= time.Minute {
			s.RetryInterval = n.Hare3.PreroundDelay
		}
	}
	s.Registrations = cmp.Or(s.Registrations, 64)
	s.PowWorkers = cmp.Or(s.PowWorkers, max(1, runtime.GOMAXPROCS(0)/2))
}
