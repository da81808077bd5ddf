package settings

// PoET configures the PoET of a node. An empty address is off.
type PoET struct {
	Listen           string `mapstructure:"poet-listener"`
	ListenRPC        string `mapstructure:"poet-rpc-listener"`
	ListenConfig     string `mapstructure:"poet-config-listener"`
	KeyFile          string `mapstructure:"poet-key-file"`
	CertifierURL     string `mapstructure:"poet-certifier-url"`
	CertifierKeyFile string `mapstructure:"poet-certifier-key-file"`
	CertifierKeys    string `mapstructure:"poet-certifier-keys"`
	PowDifficulty    uint32 `mapstructure:"poet-pow-difficulty"`
	Registrations    int    `mapstructure:"poet-registrations"`
	// MaxMembers is the most members of a round; 0 is the most that nodes accept.
	MaxMembers uint64 `mapstructure:"poet-max-members"`
}

// BootstrapServer configures the bootstrap server of a network.
type BootstrapServer struct {
	BootstrapListener  string `mapstructure:"bootstrap-listener"`
	BootstrapKeyFile   string `mapstructure:"bootstrap-key-file"`
	BootstrapBandwidth uint32 `mapstructure:"bootstrap-bandwidth"`
	CheckpointFile     string `mapstructure:"checkpoint-file"`
}
