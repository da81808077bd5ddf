package config

import "time"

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
	P2P                  P2P                  `mapstructure:"p2p"`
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
	DBConnections         int           `mapstructure:"db-connections"`
	CORSAllowedOrigins    []string      `mapstructure:"grpc-cors-allowed-origins"`
	JSONListener          string        `mapstructure:"grpc-json-listener"`
	PostListener          string        `mapstructure:"grpc-post-listener"`
	PrivateListener       string        `mapstructure:"grpc-private-listener"`
	PublicListener        string        `mapstructure:"grpc-public-listener"`
	RecvMsgSize           int           `mapstructure:"grpc-recv-msg-size"`
	SendMsgSize           int           `mapstructure:"grpc-send-msg-size"`
	TLSCACert             string        `mapstructure:"grpc-tls-ca-cert"`
	TLSCert               string        `mapstructure:"grpc-tls-cert"`
	TLSKey                string        `mapstructure:"grpc-tls-key"`
	TLSListener           string        `mapstructure:"grpc-tls-listener"`
	TLSServices           []string      `mapstructure:"grpc-tls-services"`
	PostServices          []string      `mapstructure:"postservices"`
	PrivateServices       []string      `mapstructure:"privateservices"`
	PublicServices        []string      `mapstructure:"publicservices"`
	SmesherStreamInterval time.Duration `mapstructure:"smesherstreaminterval"`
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
	URL      string        `mapstructure:"bootstrap-url"`
	Version  string        `mapstructure:"bootstrap-version"`
	DataDir  string        `mapstructure:"datadir"`
	Interval time.Duration `mapstructure:"interval"`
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
	Client struct {
		MaxRetries    int           `mapstructure:"max-retries"`
		MaxRetryDelay time.Duration `mapstructure:"max-retry-delay"`
		RetryDelay    time.Duration `mapstructure:"retry-delay"`
	} `mapstructure:"client"`
}

// Fetch limits requests to peers (spec 08 §6).
type Fetch struct {
	BatchSize    int           `mapstructure:"batchsize"`
	BatchTimeout time.Duration `mapstructure:"batchtimeout"`
	DecayingTag  struct {
		Cap      int           `mapstructure:"cap"`
		Dec      int           `mapstructure:"dec"`
		Inc      int           `mapstructure:"inc"`
		Interval time.Duration `mapstructure:"interval"`
	} `mapstructure:"decaying-tag"`
	GetATXsConcurrency   int64             `mapstructure:"getatxsconcurrency"`
	LogPeerStatsInterval time.Duration     `mapstructure:"log-peer-stats-interval"`
	MaxRetriesForRequest int               `mapstructure:"maxretriesforrequest"`
	QueueSize            int               `mapstructure:"queuesize"`
	RequestHardTimeout   time.Duration     `mapstructure:"request-hard-timeout"`
	RequestTimeout       time.Duration     `mapstructure:"request-timeout"`
	Servers              map[string]Server `mapstructure:"servers"`
	ServersMetrics       bool              `mapstructure:"servers-metrics"`
	Streaming            bool              `mapstructure:"streaming"`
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
	DBPruneInterval    time.Duration `mapstructure:"db-prune-interval"`
	DBQueryCache       bool          `mapstructure:"db-query-cache"`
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
	PruneActiveSetsFrom          Layer         `mapstructure:"prune-activesets-from"`
	RegossipATXInterval          time.Duration `mapstructure:"regossip-atx-interval"`
	Standalone                   bool          `mapstructure:"standalone"`
	TickSize                     uint64        `mapstructure:"tick-size"`
	TxsPerProposal               int           `mapstructure:"txs-per-proposal"`
}

// P2P configures listeners, peers and limits of the peer-to-peer network (spec 08).
type P2P struct {
	AdvertiseAddress Addresses `mapstructure:"advertise-address"`
	AutoNATServer    struct {
		GlobalMax   int           `mapstructure:"global-max"`
		PeerMax     int           `mapstructure:"peer-max"`
		ResetPeriod time.Duration `mapstructure:"reset-period"`
	} `mapstructure:"auto-nat-server"`
	AutoScalePeers           bool     `mapstructure:"autoscale-peers"`
	Bootnodes                []string `mapstructure:"bootnodes"`
	DataDir                  string   `mapstructure:"datadir"`
	Direct                   []string `mapstructure:"direct"`
	DisableConnectionManager bool     `mapstructure:"disable-connection-manager"`
	DisableDHT               bool     `mapstructure:"disable-dht"`
	DisableNATPort           bool     `mapstructure:"disable-natport"`
	DisablePubSub            bool     `mapstructure:"disable-pubsub"`
	DisableResourceManager   bool     `mapstructure:"disable-resource-manager"`
	DisableReusePort         bool     `mapstructure:"disable-reuseport"`
	DiscoveryTimings         struct {
		FirstAdvertisement    time.Duration `mapstructure:"advertise-delay"`
		AdvertisementInterval time.Duration `mapstructure:"advertise-interval"`
		AdvertisementSpread   time.Duration `mapstructure:"advertise-interval-spread"`
		AdvertisementRetry    time.Duration `mapstructure:"advertise-retry-delay"`
		DialTimeout           time.Duration `mapstructure:"dial-timeout"`
		FindPeersRetryDelay   time.Duration `mapstructure:"find-peers-retry-delay"`
		MaxBackoff            time.Duration `mapstructure:"max-backoff"`
		MaxConnBackoff        time.Duration `mapstructure:"max-conn-backoff"`
		MinBackoff            time.Duration `mapstructure:"min-backoff"`
		MinConnBackoff        time.Duration `mapstructure:"min-conn-backoff"`
	} `mapstructure:"discovery-timings"`
	EnableQUICTransport         bool          `mapstructure:"enable-quic-transport"`
	EnableRoutingDiscovery      bool          `mapstructure:"enable-routing-discovery"`
	EnableTCPTransport          bool          `mapstructure:"enable-tcp-transport"`
	Flood                       bool          `mapstructure:"flood"`
	ForceDHTServer              bool          `mapstructure:"force-dht-server"`
	GossipATXValidationThrottle int           `mapstructure:"gossip-atx-validation-throttle"`
	GossipEvictionStrategy      int           `mapstructure:"gossip-eviction-strategy"`
	GossipPeerOutboundQueueSize int           `mapstructure:"gossip-peer-outbound-queue-size"`
	GossipQueueSize             int           `mapstructure:"gossip-queue-size"`
	GossipValidationThrottle    int           `mapstructure:"gossip-validation-throttle"`
	GracePeersShutdown          time.Duration `mapstructure:"gracepeersshutdown"`
	HighPeers                   int           `mapstructure:"high-peers"`
	InboundFraction             float64       `mapstructure:"inbound-fraction"`
	IP4Blocklist                Networks      `mapstructure:"ip4-blocklist"`
	IP6Blocklist                Networks      `mapstructure:"ip6-blocklist"`
	Listen                      Addresses     `mapstructure:"listen"`
	LogLevel                    string        `mapstructure:"loglevel"`
	LowPeers                    int           `mapstructure:"low-peers"`
	MaxMessageSize              int           `mapstructure:"maxmessagesize"`
	MinPeers                    int           `mapstructure:"min-peers"`
	OutboundFraction            float64       `mapstructure:"outbound-fraction"`
	AcceptQueue                 int           `mapstructure:"p2p-accept-queue"`
	Bootnode                    bool          `mapstructure:"p2p-bootnode"`
	HolePunching                bool          `mapstructure:"p2p-holepunching"`
	Metrics                     bool          `mapstructure:"p2p-metrics"`
	PrivateNetwork              bool          `mapstructure:"p2p-private-network"`
	Reachability                string        `mapstructure:"p2p-reachability"`
	PingInterval                time.Duration `mapstructure:"ping-interval"`
	PingPeers                   []string      `mapstructure:"ping-peers"`
	Relay                       bool          `mapstructure:"relay"`
	RelayServer                 struct {
		BufferSize             int           `mapstructure:"buffer-size"`
		ConnDataLimit          int64         `mapstructure:"conn-data-limit"`
		ConnDurationLimit      time.Duration `mapstructure:"conn-duration-limit"`
		Enable                 bool          `mapstructure:"enable"`
		MaxCircuits            int           `mapstructure:"max-circuits"`
		MaxReservationsPerASN  int           `mapstructure:"max-reservations-per-asn"`
		MaxReservationsPerIP   int           `mapstructure:"max-reservations-per-ip"`
		MaxReservationsPerPeer int           `mapstructure:"max-reservations-per-peer"`
		Reservations           int           `mapstructure:"reservations"`
		TTL                    time.Duration `mapstructure:"ttl"`
	} `mapstructure:"relay-server"`
	RoutingDiscoveryAdvertise bool     `mapstructure:"routing-discovery-advertise"`
	StaticRelays              []string `mapstructure:"static-relays"`
}

// Poet has the schedule of PoET rounds and configures PoET clients (spec 03).
type Poet struct {
	CycleGap                       time.Duration `mapstructure:"cycle-gap"`
	GracePeriod                    time.Duration `mapstructure:"grace-period"`
	InfoCacheTTL                   time.Duration `mapstructure:"info-cache-ttl"`
	PhaseShift                     time.Duration `mapstructure:"phase-shift"`
	ProofsCache                    int           `mapstructure:"poet-proofs-cache"`
	RequestTimeout                 time.Duration `mapstructure:"poet-request-timeout"`
	PositioningATXSelectionTimeout time.Duration `mapstructure:"positioning-atx-selection-timeout"`
	PowParamsCacheTTL              time.Duration `mapstructure:"pow-params-cache-ttl"`
	RetryDelay                     time.Duration `mapstructure:"retry-delay"`
	RetryMax                       int           `mapstructure:"retry-max"`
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
	ProvingOpts struct {
		Nonces      uint64 `mapstructure:"smeshing-opts-proving-nonces"`
		RandomXMode string `mapstructure:"smeshing-opts-proving-randomx-mode"`
		Threads     uint64 `mapstructure:"smeshing-opts-proving-threads"`
	} `mapstructure:"smeshing-proving-opts"`
	Start         bool `mapstructure:"smeshing-start"`
	VerifyingOpts struct {
		Disable    bool   `mapstructure:"smeshing-opts-verifying-disable"`
		MinWorkers int    `mapstructure:"smeshing-opts-verifying-min-workers"`
		PowFlags   uint32 `mapstructure:"smeshing-opts-verifying-powflags"`
		Workers    int    `mapstructure:"smeshing-opts-verifying-workers"`
	} `mapstructure:"smeshing-verifying-opts"`
}

// Syncer configures syncing from peers (spec 08 §8).
type Syncer struct {
	ATXSync struct {
		ATXsBatch                int           `mapstructure:"atxs-batch"`
		EpochInfoPeers           int           `mapstructure:"epoch-info-peers"`
		EpochInfoRequestInterval time.Duration `mapstructure:"epoch-info-request-interval"`
		ProgressEveryFraction    float64       `mapstructure:"progress-every-fraction"`
		ProgressOnTime           time.Duration `mapstructure:"progress-on-time"`
		RequestsLimit            int           `mapstructure:"requests-limit"`
	} `mapstructure:"atx-sync"`
	DisableMeshAgreement bool          `mapstructure:"disable-mesh-agreement"`
	EpochEndFraction     float64       `mapstructure:"epochendfraction"`
	GossipDuration       time.Duration `mapstructure:"gossipduration"`
	HareDelayLayers      uint32        `mapstructure:"haredelaylayers"`
	Interval             time.Duration `mapstructure:"interval"`
	MalfeasanceSync      struct {
		IDRequestInterval  time.Duration `mapstructure:"id-request-interval"`
		MalfeasanceIDPeers int           `mapstructure:"malfeasance-id-peers"`
		MaxBatchSize       int           `mapstructure:"max-batch-size"`
		MaxEpochFraction   float64       `mapstructure:"max-epoch-fraction"`
		MinSyncPeers       int           `mapstructure:"min-sync-peers"`
		RequestsLimit      int           `mapstructure:"requests-limit"`
		RetryInterval      time.Duration `mapstructure:"retry-interval"`
	} `mapstructure:"malfeasance-sync"`
	MaxStaleDuration    time.Duration `mapstructure:"maxstaleduration"`
	OutOfSyncThreshold  uint32        `mapstructure:"out-of-sync-threshold"`
	Standalone          bool          `mapstructure:"standalone"`
	SyncCertDistance    uint32        `mapstructure:"synccertdistance"`
	TallyVotesFrequency float64       `mapstructure:"tallyvotesfrequency"`
}

// Time configures the comparison of the local clock with those of peers.
type Time struct {
	PeerSync struct {
		Disable            bool          `mapstructure:"disable"`
		MaxClockOffset     time.Duration `mapstructure:"max-clock-offset"`
		MaxOffsetErrors    int           `mapstructure:"max-offset-errors"`
		RequiredResponses  int           `mapstructure:"required-responses"`
		RoundInterval      time.Duration `mapstructure:"round-interval"`
		RoundRetryInterval time.Duration `mapstructure:"round-retry-interval"`
		RoundTimeout       time.Duration `mapstructure:"round-timeout"`
	} `mapstructure:"peersync"`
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
	Identities            int           `mapstructure:"identities"`
	PostInitKeys          []string      `mapstructure:"post-init-keys"`
	Disks                 []string      `mapstructure:"disks"`
	PostCheckInterval     time.Duration `mapstructure:"post-check-interval"`
	GPUWorkers            []string      `mapstructure:"gpu-workers"`
	GPUCerts              string        `mapstructure:"gpu-certs"`
	RemoteK2Pow           string        `mapstructure:"remote-k2pow"`
	Targets               []string      `mapstructure:"targets"`
	Name                  string        `mapstructure:"name"`
	NATS                  string        `mapstructure:"nats"`
	NATSCredentials       string        `mapstructure:"nats-credentials"`
	NATSTLSCACert         string        `mapstructure:"nats-tls-ca-cert"`
	NATSTLSCert           string        `mapstructure:"nats-tls-cert"`
	NATSTLSKey            string        `mapstructure:"nats-tls-key"`
	NATSReplicas          int           `mapstructure:"nats-replicas"`
	LeaseTTL              time.Duration `mapstructure:"lease-ttl"`
	Database              string        `mapstructure:"database"`
	DatabaseAdmin         string        `mapstructure:"database-admin"`
	PoetSchedules         PoetSchedules `mapstructure:"poet-schedules"`
	PoetSchedule          string        `mapstructure:"poet-schedule"`
	PoetListener          string        `mapstructure:"poet-listener"`
	PoetRPCListener       string        `mapstructure:"poet-rpc-listener"`
	PoetKeyFile           string        `mapstructure:"poet-key-file"`
	PoetCertifierURL      string        `mapstructure:"poet-certifier-url"`
	PoetCertifierKey      string        `mapstructure:"poet-certifier-key"`
	BootstrapListener     string        `mapstructure:"bootstrap-listener"`
	CheckpointFile        string        `mapstructure:"checkpoint-file"`
	P2PKeyFile            string        `mapstructure:"p2p-key-file"`
	APICores              int           `mapstructure:"api-cores"`
	APIRequestBytes       int           `mapstructure:"api-request-bytes"`
	APIRequestsBytes      int           `mapstructure:"api-requests-bytes"`
	APIAnswersBytes       int           `mapstructure:"api-answers-bytes"`
	APIStreams            int           `mapstructure:"api-streams"`
	APIStreamIDs          int           `mapstructure:"api-stream-ids"`
	PrivateAPIAuth        string        `mapstructure:"private-api-auth"`
	PrivateAPICACert      string        `mapstructure:"private-api-ca-cert"`
	KeyTransferSecretFile string        `mapstructure:"key-transfer-secret-file"`
	PoetPowDifficulty     uint32        `mapstructure:"poet-pow-difficulty"`
	PoetRegistrations     int           `mapstructure:"poet-registrations"`
	Connections           int           `mapstructure:"connections"`
	ConnectionsPerAddress int           `mapstructure:"connections-per-address"`
	RequestTimeout        time.Duration `mapstructure:"request-timeout"`
	RetainEpochs          uint32        `mapstructure:"retain-epochs"`
	ServeBandwidth        int           `mapstructure:"serve-bandwidth"`
	ConsoleListener       string        `mapstructure:"console-listener"`
	ConsoleAuth           string        `mapstructure:"console-auth"`
	ConsoleOperatorToken  string        `mapstructure:"console-operator-token-file"`
	ConsoleViewerToken    string        `mapstructure:"console-viewer-token-file"`
	ConsoleProxies        []string      `mapstructure:"console-proxies"`
	ConsoleUserHeader     string        `mapstructure:"console-user-header"`
	ConsoleGroupsHeader   string        `mapstructure:"console-groups-header"`
	ConsoleOperators      []string      `mapstructure:"console-operators"`
	WebhookURLFile        string        `mapstructure:"webhook-url-file"`
	WebhookHeartbeat      time.Duration `mapstructure:"webhook-heartbeat"`
	HeartbeatURLFile      string        `mapstructure:"heartbeat-url-file"`
	MetricsListener       string        `mapstructure:"metrics-listener"`
	LogFile               string        `mapstructure:"log-file"`
	LogLevel              string        `mapstructure:"log-level"`
}

// ClusterPow is the value of remote-k2pow with which other post-workers solve proofs of work.
const ClusterPow = "cluster"
