package config

import (
	"time"

	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/platform/connlimit"
)

// Settings has all settings of a node: go-spacemesh's, and Smeshery's in the section
// "smeshery". Their defaults in each network are in settings.tsv.
type Settings struct {
	Preset               string               `mapstructure:"preset"`
	ActiveSetPreparation ActiveSetPreparation `mapstructure:"active-set-preparation"`
	API                  API                  `mapstructure:"api"`
	Beacon               Beacon               `mapstructure:"beacon"`
	Bootstrap            Bootstrap            `mapstructure:"bootstrap"`
	Cache                Cache                `mapstructure:"cache"`
	Certificate          Certificate          `mapstructure:"certificate"`
	Certifier            Certifier            `mapstructure:"certifier"`
	Fetch                Fetch                `mapstructure:"fetch"`
	Genesis              Genesis              `mapstructure:"genesis"`
	HareEligibility      HareEligibility      `mapstructure:"hare-eligibility"`
	Hare3                Hare                 `mapstructure:"hare3"`
	Hare4                Hare                 `mapstructure:"hare4"`
	Logging              Logging              `mapstructure:"logging"`
	Main                 Main                 `mapstructure:"main"`
	P2P                  settings.P2P         `mapstructure:"p2p"`
	Poet                 Poet                 `mapstructure:"poet"`
	Post                 Post                 `mapstructure:"post"`
	PostService          PostService          `mapstructure:"postservice"`
	PublicMetrics        PublicMetrics        `mapstructure:"public-metrics"`
	Recovery             Recovery             `mapstructure:"recovery"`
	Smeshing             Smeshing             `mapstructure:"smeshing"`
	Syncer               Syncer               `mapstructure:"syncer"`
	Time                 Time                 `mapstructure:"time"`
	Tortoise             Tortoise             `mapstructure:"tortoise"`
	VM                   VM                   `mapstructure:"vm"`
	Smeshery             Smeshery             `mapstructure:"smeshery"`
}

// ActiveSetPreparation configures when a node prepares an epoch's active set (spec 06 §5).
type ActiveSetPreparation struct {
	RetryInterval time.Duration `mapstructure:"retry-interval"`
	Tries         int           `mapstructure:"tries"`
	Window        time.Duration `mapstructure:"window"`
}

// API configures listeners and their services (spec 09 §2).
type API struct {
	DBConnections int `mapstructure:"db-connections"`
	settings.API  `mapstructure:",squash"`
	PostListener  string   `mapstructure:"grpc-post-listener"`
	PostServices  []string `mapstructure:"postservices"`
}

// Beacon has the parameters of the beacon protocol (spec 05 §12).
type Beacon struct {
	FirstVotingRoundDuration time.Duration `mapstructure:"beacon-first-voting-round-duration"`
	GracePeriodDuration      time.Duration `mapstructure:"beacon-grace-period-duration"`
	Kappa                    int           `mapstructure:"beacon-kappa"`
	ProposalDuration         time.Duration `mapstructure:"beacon-proposal-duration"`
	Q                        Ratio         `mapstructure:"beacon-q"`
	RoundsNumber             uint32        `mapstructure:"beacon-rounds-number"`
	SyncWeightUnits          int           `mapstructure:"beacon-sync-weight-units"`
	Theta                    Ratio         `mapstructure:"beacon-theta"`
	VotesLimit               uint32        `mapstructure:"beacon-votes-limit"`
	VotingRoundDuration      time.Duration `mapstructure:"beacon-voting-round-duration"`
	WeakCoinRoundDuration    time.Duration `mapstructure:"beacon-weak-coin-round-duration"`
}

// Bootstrap configures the source of bootstrap documents, with beacons and active sets
// (spec 08 §12).
type Bootstrap struct {
	settings.Bootstrap `mapstructure:",squash"`
	DataDir            string        `mapstructure:"datadir"`
	Interval           time.Duration `mapstructure:"interval"`
}

// Cache is ignored: it configures go-spacemesh's databases.
type Cache struct {
	ATXSize         int `mapstructure:"atx-size"`
	MalfeasanceSize int `mapstructure:"malfeasance-size"`
}

// Certificate has the parameters of block certificates (spec 06 §11).
type Certificate struct {
	CertifyThreshold int    `mapstructure:"certifythreshold"`
	CommitteeSize    int    `mapstructure:"committee-size"`
	LayerBuffer      uint32 `mapstructure:"layerbuffer"`
	NumLayersToKeep  uint32 `mapstructure:"numlayerstokeep"`
}

// Certifier configures the retries of requests to PoET certifiers.
type Certifier struct {
	Client settings.CertifierClient `mapstructure:"client"`
}

// Fetch limits requests to peers (spec 08 §6).
type Fetch struct {
	settings.Fetch `mapstructure:",squash"`
	DecayingTag    struct {
		Cap      int           `mapstructure:"cap"`
		Dec      int           `mapstructure:"dec"`
		Inc      int           `mapstructure:"inc"`
		Interval time.Duration `mapstructure:"interval"`
	} `mapstructure:"decaying-tag"`
	GetATXsConcurrency   int64         `mapstructure:"getatxsconcurrency"`
	LogPeerStatsInterval time.Duration `mapstructure:"log-peer-stats-interval"`
	ServersMetrics       bool          `mapstructure:"servers-metrics"`
	Streaming            bool          `mapstructure:"streaming"`
}

// Genesis identifies a network (spec 01 §20).
type Genesis struct {
	Accounts  Accounts  `mapstructure:"accounts"`
	ExtraData string    `mapstructure:"genesis-extra-data"`
	Time      time.Time `mapstructure:"genesis-time"`
}

// HareEligibility has the confidence parameter of hare's eligibility (spec 05 §2).
type HareEligibility struct {
	ConfidenceParam uint32 `mapstructure:"eligibility-confidence-param"`
}

// Hare has the parameters of a version of hare (spec 05 §3).
type Hare struct {
	Committee        uint16        `mapstructure:"committee"`
	CommitteeUpgrade *Upgrade      `mapstructure:"committeeupgrade"`
	DisableLayer     Layer         `mapstructure:"disable-layer"`
	Enable           bool          `mapstructure:"enable"`
	EnableLayer      Layer         `mapstructure:"enable-layer"`
	IterationsLimit  uint8         `mapstructure:"iterations-limit"`
	Leaders          uint16        `mapstructure:"leaders"`
	LogStats         bool          `mapstructure:"log-stats"`
	PreroundDelay    time.Duration `mapstructure:"preround-delay"`
	ProtocolName     string        `mapstructure:"protocolname"`
	RoundDuration    time.Duration `mapstructure:"round-duration"`
}

// Logging has the level of each go-spacemesh module and the log's format.
type Logging struct {
	App              string `mapstructure:"app"`
	AtxBuilder       string `mapstructure:"atxBuilder"`
	AtxHandler       string `mapstructure:"atxHandler"`
	Beacon           string `mapstructure:"beacon"`
	BlockCert        string `mapstructure:"blockCert"`
	BlockGenerator   string `mapstructure:"blockGenerator"`
	BlockHandler     string `mapstructure:"blockHandler"`
	Bootstrap        string `mapstructure:"bootstrap"`
	CachedDb         string `mapstructure:"cachedDb"`
	Clock            string `mapstructure:"clock"`
	ConState         string `mapstructure:"conState"`
	Executor         string `mapstructure:"executor"`
	Fetcher          string `mapstructure:"fetcher"`
	GRPC             string `mapstructure:"grpc"`
	Hare             string `mapstructure:"hare"`
	HareOracle       string `mapstructure:"hareOracle"`
	LogEncoder       string `mapstructure:"log-encoder"`
	Malfeasance      string `mapstructure:"malfeasance"`
	Mesh             string `mapstructure:"mesh"`
	NipostBuilder    string `mapstructure:"nipostBuilder"`
	NipostValidator  string `mapstructure:"nipostValidator"`
	P2P              string `mapstructure:"p2p"`
	PoetDb           string `mapstructure:"poetDb"`
	Post             string `mapstructure:"post"`
	PostService      string `mapstructure:"postService"`
	ProposalBuilder  string `mapstructure:"proposalBuilder"`
	ProposalListener string `mapstructure:"proposalListener"`
	ProposalStore    string `mapstructure:"proposalStore"`
	StateDb          string `mapstructure:"stateDb"`
	Sync             string `mapstructure:"sync"`
	Timesync         string `mapstructure:"timesync"`
	Trtl             string `mapstructure:"trtl"`
	TxHandler        string `mapstructure:"txHandler"`
	VM               string `mapstructure:"vm"`
}

// Main has general parameters of the network and the node's directories.
type Main struct {
	ATXGradeDelay      time.Duration `mapstructure:"atx-grade-delay"`
	ATXVersions        Versions      `mapstructure:"atx-versions"`
	BlockGasLimit      uint64        `mapstructure:"block-gas-limit"`
	DataFolder         string        `mapstructure:"data-folder"`
	DBAllowSchemaDrift bool          `mapstructure:"db-allow-schema-drift"`
	DBConnections      int           `mapstructure:"db-connections"`
	DBLatencyMetering  bool          `mapstructure:"db-latency-metering"`
	settings.Pruning   `mapstructure:",squash"`
	DBQueryCache       bool `mapstructure:"db-query-cache"`
	DBQueryCacheSizes  struct {
		ActiveSetBlob int `mapstructure:"active-set-blob"`
		ATXBlob       int `mapstructure:"atx-blob"`
		EpochATXs     int `mapstructure:"epoch-atxs"`
	} `mapstructure:"db-query-cache-sizes"`
	DBSizeMeteringInterval       time.Duration `mapstructure:"db-size-metering-interval"`
	DBSkipMigrations             []int         `mapstructure:"db-skip-migrations"`
	DBVacuumState                int           `mapstructure:"db-vacuum-state"`
	FileLock                     string        `mapstructure:"filelock"`
	LayerAverageSize             uint32        `mapstructure:"layer-average-size"`
	LayerDuration                time.Duration `mapstructure:"layer-duration"`
	LayersPerEpoch               uint32        `mapstructure:"layers-per-epoch"`
	Metrics                      bool          `mapstructure:"metrics"`
	MetricsPort                  int           `mapstructure:"metrics-port"`
	MinerGoodATXsPercent         int           `mapstructure:"miner-good-atxs-percent"`
	NetworkHRP                   string        `mapstructure:"network-hrp"`
	NoMainOverride               bool          `mapstructure:"no-main-override"`
	OptimisticFilteringThreshold int           `mapstructure:"optimistic-filtering-threshold"`
	PoetServer                   Deprecated    `mapstructure:"poet-server"`
	PoetServers                  Poets         `mapstructure:"poet-servers"`
	PostValidDelay               time.Duration `mapstructure:"post-valid-delay"`
	PprofBlockProfile            bool          `mapstructure:"pprof-block-profile"`
	PprofListener                string        `mapstructure:"pprof-listener"`
	PprofMutexProfile            bool          `mapstructure:"pprof-mutex-profile"`
	PprofServer                  bool          `mapstructure:"pprof-server"`
	ProfilerName                 string        `mapstructure:"profiler-name"`
	ProfilerURL                  string        `mapstructure:"profiler-url"`
	RegossipATXInterval          time.Duration `mapstructure:"regossip-atx-interval"`
	Standalone                   bool          `mapstructure:"standalone"`
	TickSize                     uint64        `mapstructure:"tick-size"`
	TxsPerProposal               int           `mapstructure:"txs-per-proposal"`
}

// Poet has the schedule of PoET rounds and configures PoET clients (spec 03).
type Poet struct {
	CycleGap                       time.Duration `mapstructure:"cycle-gap"`
	GracePeriod                    time.Duration `mapstructure:"grace-period"`
	settings.PoetClient            `mapstructure:",squash"`
	PhaseShift                     time.Duration `mapstructure:"phase-shift"`
	ProofsCache                    int           `mapstructure:"poet-proofs-cache"`
	RequestTimeout                 time.Duration `mapstructure:"poet-request-timeout"`
	PositioningATXSelectionTimeout time.Duration `mapstructure:"positioning-atx-selection-timeout"`
}

// Post has the network's parameters of PoST (spec 02).
type Post struct {
	K1            uint64     `mapstructure:"post-k1"`
	K2            uint64     `mapstructure:"post-k2"`
	K3            uint64     `mapstructure:"post-k3"`
	LabelsPerUnit uint64     `mapstructure:"post-labels-per-unit"`
	MaxNumUnits   uint32     `mapstructure:"post-max-numunits"`
	MinNumUnits   uint32     `mapstructure:"post-min-numunits"`
	PowDifficulty Difficulty `mapstructure:"post-pow-difficulty"`
}

// PostService is ignored: it configures how go-spacemesh starts its post-service.
type PostService struct {
	CACert         string `mapstructure:"cacert"`
	Cert           string `mapstructure:"cert"`
	Key            string `mapstructure:"key"`
	MaxRetries     int    `mapstructure:"maxretries"`
	NodeAddress    string `mapstructure:"nodeaddress"`
	PostServiceCmd string `mapstructure:"postservicecmd"`
}

// PublicMetrics is ignored: metrics are never pushed.
type PublicMetrics struct {
	PushHeader map[string]string `mapstructure:"metrics-push-header"`
	PushPass   string            `mapstructure:"metrics-push-pass"`
	PushPeriod time.Duration     `mapstructure:"metrics-push-period"`
	PushUser   string            `mapstructure:"metrics-push-user"`
	URL        string            `mapstructure:"metrics-url"`
}

// Recovery is the checkpoint to restore (spec 07 §11).
type Recovery struct {
	PreserveOwnATX bool   `mapstructure:"preserve-own-atx"`
	Layer          uint32 `mapstructure:"recovery-layer"`
	URI            string `mapstructure:"recovery-uri"`
}

// Smeshing configures PoST data, proving, and the account for rewards.
type Smeshing struct {
	Coinbase string `mapstructure:"smeshing-coinbase"`
	Opts     struct {
		ComputeBatchSize uint64   `mapstructure:"smeshing-opts-compute-batch-size"`
		DataDir          string   `mapstructure:"smeshing-opts-datadir"`
		MaxFileSize      uint64   `mapstructure:"smeshing-opts-maxfilesize"`
		NumUnits         uint32   `mapstructure:"smeshing-opts-numunits"`
		Provider         Provider `mapstructure:"smeshing-opts-provider"`
		Scrypt           struct {
			N uint64 `mapstructure:"n"`
			P uint64 `mapstructure:"p"`
			R uint64 `mapstructure:"r"`
		} `mapstructure:"smeshing-opts-scrypt"`
		Throttle bool `mapstructure:"smeshing-opts-throttle"`
	} `mapstructure:"smeshing-opts"`
	ProvingOpts   settings.Proving `mapstructure:"smeshing-proving-opts"`
	Start         bool             `mapstructure:"smeshing-start"`
	VerifyingOpts struct {
		settings.Verifying `mapstructure:",squash"`
		PowFlags           uint32 `mapstructure:"smeshing-opts-verifying-powflags"`
	} `mapstructure:"smeshing-verifying-opts"`
}

// Syncer configures syncing from peers (spec 08 §8).
type Syncer struct {
	ATXSync struct {
		settings.ATXSync      `mapstructure:",squash"`
		ProgressEveryFraction float64       `mapstructure:"progress-every-fraction"`
		ProgressOnTime        time.Duration `mapstructure:"progress-on-time"`
	} `mapstructure:"atx-sync"`
	settings.Syncer `mapstructure:",squash"`
	HareDelayLayers uint32 `mapstructure:"haredelaylayers"`
	MalfeasanceSync struct {
		settings.MalfeasanceSync `mapstructure:",squash"`
		MaxBatchSize             int           `mapstructure:"max-batch-size"`
		MaxEpochFraction         float64       `mapstructure:"max-epoch-fraction"`
		MinSyncPeers             int           `mapstructure:"min-sync-peers"`
		RequestsLimit            int           `mapstructure:"requests-limit"`
		RetryInterval            time.Duration `mapstructure:"retry-interval"`
	} `mapstructure:"malfeasance-sync"`
	Standalone          bool    `mapstructure:"standalone"`
	SyncCertDistance    uint32  `mapstructure:"synccertdistance"`
	TallyVotesFrequency float64 `mapstructure:"tallyvotesfrequency"`
}

// Time configures the comparison of the local clock with the clocks of peers.
type Time struct {
	PeerSync settings.PeerSync `mapstructure:"peersync"`
}

// Tortoise has the parameters of the tortoise (spec 06 §9).
type Tortoise struct {
	HistoricalWindows      []Window `mapstructure:"historicalwindowsize"`
	LayerSize              uint32   `mapstructure:"layersize"`
	MinimalActiveSetWeight []Weight `mapstructure:"minimalactivesetweight"`
	CollectDetails         uint32   `mapstructure:"tortoise-collect-details"`
	DelayLayers            uint32   `mapstructure:"tortoise-delay-layers"`
	EnableTracer           bool     `mapstructure:"tortoise-enable-tracer"`
	Hdist                  uint32   `mapstructure:"tortoise-hdist"`
	MaxExceptions          int      `mapstructure:"tortoise-max-exceptions"`
	WindowSize             uint32   `mapstructure:"tortoise-window-size"`
	Zdist                  uint32   `mapstructure:"tortoise-zdist"`
}

// VM is ignored: its values follow from the network.
type VM struct {
	GasLimit  uint64 `mapstructure:"gaslimit"`
	GenesisID string `mapstructure:"genesisid"`
}

// Smeshery has the settings that go-spacemesh does not have.
type Smeshery struct {
	Identities               int `mapstructure:"identities"`
	settings.Activation      `mapstructure:",squash"`
	Disks                    []string `mapstructure:"disks"`
	settings.Storage         `mapstructure:",squash"`
	RuleVersions             RuleVersions `mapstructure:"rule-versions"`
	settings.RemoteWork      `mapstructure:",squash"`
	Targets                  []string      `mapstructure:"targets"`
	Name                     string        `mapstructure:"name"`
	NATS                     string        `mapstructure:"nats"`
	NATSCredentials          string        `mapstructure:"nats-credentials"`
	NATSTLSCACert            string        `mapstructure:"nats-tls-ca-cert"`
	NATSTLSCert              string        `mapstructure:"nats-tls-cert"`
	NATSTLSKey               string        `mapstructure:"nats-tls-key"`
	WorkerListener           string        `mapstructure:"worker-listener"`
	WorkerAddresses          []string      `mapstructure:"worker-addresses"`
	NATSReplicas             int           `mapstructure:"nats-replicas"`
	LeaseTTL                 time.Duration `mapstructure:"lease-ttl"`
	Database                 string        `mapstructure:"database"`
	DatabaseAdmin            string        `mapstructure:"database-admin"`
	PoetSchedules            PoetSchedules `mapstructure:"poet-schedules"`
	PoetSchedule             string        `mapstructure:"poet-schedule"`
	PoET                     settings.PoET `mapstructure:",squash"`
	settings.BootstrapServer `mapstructure:",squash"`
	settings.Trust           `mapstructure:",squash"`
	settings.Peering         `mapstructure:",squash"`
	settings.Gateway         `mapstructure:",squash"`
	Limits                   connlimit.Limits `mapstructure:",squash"`
	settings.Retention       `mapstructure:",squash"`
	MetricsListener          string `mapstructure:"metrics-listener"`
	LogFile                  string `mapstructure:"log-file"`
	LogLevel                 string `mapstructure:"log-level"`
}
