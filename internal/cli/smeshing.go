package cli

import (
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/internal/config"
	"github.com/smeshery/smeshery/internal/engine/provider"
	"github.com/smeshery/smeshery/internal/platform/keyfile"
	"github.com/smeshery/smeshery/services/activation"
	postworker "github.com/smeshery/smeshery/services/post-worker"
)

// smeshingOf configures identities. Settings that were not set are left to the service, whose
// defaults depend on the network's layer duration.
func smeshingOf(cfg *config.Config, identities string) activation.Smeshing {
	s := activation.Smeshing{
		Off:      !cfg.Smeshing.Start && supervised(identities),
		Units:    cfg.Smeshing.Opts.NumUnits,
		InitKeys: config.Unique(cfg.Smeshery.PostInitKeys),
	}
	if cfg.IsSet("poet.retry-max") {
		s.MaxRetries = cfg.Poet.RetryMax
	}
	if cfg.IsSet("poet.retry-delay") {
		s.RetryDelay = cfg.Poet.RetryDelay
	}
	if cfg.IsSet("certifier.client.max-retries") {
		s.CertifierRetries = cfg.Certifier.Client.MaxRetries
	}
	if cfg.IsSet("certifier.client.retry-delay") {
		s.CertifierRetryDelay = cfg.Certifier.Client.RetryDelay
	}
	if cfg.IsSet("certifier.client.max-retry-delay") {
		s.CertifierMaxRetryDelay = cfg.Certifier.Client.MaxRetryDelay
	}
	return s
}

// supervised reports whether the node has the identity that only smeshes after its operator
// started it; all others start when they have PoST data (spec 09 §12).
func supervised(identities string) bool {
	_, err := os.Stat(filepath.Join(identities, keyfile.LocalName))
	return err == nil
}

// workerOf configures initialization and proving of PoST data. Defaults depend on its size.
func workerOf(cfg *config.Config) postworker.Config {
	const proving = "smeshing.smeshing-proving-opts.smeshing-opts-proving-"
	w := postworker.Config{MaxFileSize: cfg.Smeshing.Opts.MaxFileSize, DataRoots: config.Unique(cfg.Smeshery.PostDataRoots), RemotePow: cfg.Smeshery.RemoteK2Pow}
	w.Volume = cfg.Smeshery.PostVolume
	if w.RemotePow == config.ClusterPow {
		w.RemotePow, w.DelegatePow = "", true
	}
	if cfg.IsSet(proving + "nonces") {
		w.Nonces = uint32(cfg.Smeshing.ProvingOpts.Nonces)
	}
	if cfg.IsSet(proving + "threads") {
		w.Threads = int(cfg.Smeshing.ProvingOpts.Threads)
	}
	if id, ok := cfg.Smeshing.Opts.Provider.ID(); ok && id != provider.CPU {
		w.Providers = []uint32{id}
	}
	return w
}

// verifiersOf returns the number of cores that verify PoST proofs, or 0 for the service's default.
func verifiersOf(cfg *config.Config) int {
	if cfg.IsSet("smeshing.smeshing-verifying-opts.smeshing-opts-verifying-workers") {
		return cfg.Smeshing.VerifyingOpts.Workers
	}
	return 0
}
