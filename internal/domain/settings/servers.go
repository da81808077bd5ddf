package settings

import "encoding/base64"

// PoET configures the PoET of a node. An empty address is off.
type PoET struct {
	Listen        string `mapstructure:"poet-listener"`
	ListenRPC     string `mapstructure:"poet-rpc-listener"`
	ListenConfig  string `mapstructure:"poet-config-listener"`
	KeyFile       string `mapstructure:"poet-key-file"`
	CertifierURL  string `mapstructure:"poet-certifier-url"`
	CertifierKey  Base64 `mapstructure:"poet-certifier-key"`
	CertifierKeys string `mapstructure:"poet-certifier-keys"`
	PowDifficulty uint32 `mapstructure:"poet-pow-difficulty"`
	Registrations int    `mapstructure:"poet-registrations"`
	// MaxMembers is the most members of a round; 0 is the most that nodes accept.
	MaxMembers uint64 `mapstructure:"poet-max-members"`
}

// Base64 is the text of some bytes.
type Base64 string

// Bytes returns them, up to the first invalid character.
func (b Base64) Bytes() []byte {
	raw, _ := base64.StdEncoding.DecodeString(string(b)) // package config checks their number
	return raw
}

// BootstrapServer configures the bootstrap server of a network.
type BootstrapServer struct {
	BootstrapListener  string `mapstructure:"bootstrap-listener"`
	BootstrapKeyFile   string `mapstructure:"bootstrap-key-file"`
	BootstrapBandwidth uint32 `mapstructure:"bootstrap-bandwidth"`
	CheckpointFile     string `mapstructure:"checkpoint-file"`
}
