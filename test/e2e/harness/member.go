package harness

import (
	"crypto/sha256"
	"strings"

	appconfig "github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/wire"
)

// Multiaddress returns the form of libp2p for a TCP address such as 127.0.0.1:7513.
func Multiaddress(address string) string { return "/ip4/" + strings.Replace(address, ":", "/tcp/", 1) }

// MemberArgs returns the command line of a smeshing node in the network of a configuration file. It listens for peers
// at a TCP address, and for all else at free ports. Each directory has its own coinbase.
func MemberArgs(config, dir, listen string) []string {
	args := []string{
		"run", "--config", config, "--data-dir", dir, "--smeshing-start", "--post-init-keys", "*",
		"--listen", Multiaddress(listen),
	}
	if cfg, _, err := appconfig.Resolve(appconfig.Input{Path: config}); err == nil { // the node reports the error
		var coinbase wire.Address
		hash := sha256.Sum256([]byte(dir))
		copy(coinbase[4:], hash[:])
		args = append(args, "--coinbase", address.Text(cfg.Main.NetworkHRP, coinbase))
	}
	for _, listener := range []string{"grpc-public", "grpc-private", "grpc-json", "grpc-post", "metrics", "console"} {
		args = append(args, "--"+listener+"-listener", "127.0.0.1:0")
	}
	return args
}
