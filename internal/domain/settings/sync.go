package settings

import (
	"time"

	"github.com/smeshery/smeshery/pkg/peer"
)

// Fetch limits the requests to peers and from peers (spec 08 §5 and §6).
type Fetch struct {
	BatchSize            int                  `mapstructure:"batchsize"`
	BatchTimeout         time.Duration        `mapstructure:"batchtimeout"`
	MaxRetriesForRequest int                  `mapstructure:"maxretriesforrequest"`
	QueueSize            int                  `mapstructure:"queuesize"`
	HardTimeout          time.Duration        `mapstructure:"request-hard-timeout"`
	Timeout              time.Duration        `mapstructure:"request-timeout"`
	Servers              map[string]peer.Rate `mapstructure:"servers"`
}

// ATXSync configures the comparison of ATXs with the lists of peers.
type ATXSync struct {
	ATXBatch    int           `mapstructure:"atxs-batch"`
	ATXPeers    int           `mapstructure:"epoch-info-peers"`
	ATXInterval time.Duration `mapstructure:"epoch-info-request-interval"`
	ATXAttempts int           `mapstructure:"requests-limit"`
}

// MalfeasanceSync configures the comparison of malicious identities with the lists of peers.
type MalfeasanceSync struct {
	MalfeasanceInterval time.Duration `mapstructure:"id-request-interval"`
	MalfeasancePeers    int           `mapstructure:"malfeasance-id-peers"`
}

// Syncer configures the syncing of layers (spec 08 §8).
type Syncer struct {
	DisableMeshAgreement bool          `mapstructure:"disable-mesh-agreement"`
	EpochEndFraction     float64       `mapstructure:"epochendfraction"`
	GossipDuration       time.Duration `mapstructure:"gossipduration"`
	Interval             time.Duration `mapstructure:"interval"`
	MaxStale             time.Duration `mapstructure:"maxstaleduration"`
	Threshold            uint32        `mapstructure:"out-of-sync-threshold"`
}

// Bootstrap is the source of bootstrap documents (spec 08 §12). Without a URL there are none.
type Bootstrap struct {
	URL     string `mapstructure:"bootstrap-url"`
	Version string `mapstructure:"bootstrap-version"`
}

// Trust has the settings for bootstrap servers that go-spacemesh lacks.
type Trust struct {
	// BootstrapMirrors are further servers with the key that Bootstrap.URL names.
	BootstrapMirrors []string `mapstructure:"bootstrap-mirrors"`
	// TrustedLayer is LAYER:HASH, or empty.
	TrustedLayer string `mapstructure:"trusted-layer"`
}
