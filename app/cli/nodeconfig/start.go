package nodeconfig

import (
	"cmp"
	"errors"
	"io/fs"
	"syscall"
	"time"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node/datadir"
)

// IsWholeNode reports whether smeshery run owns the data directory, and with it the servers.
func IsWholeNode(cfg *config.Config) bool {
	return cfg.Smeshery.NATS == "" && cfg.Smeshery.Database == "" && len(cfg.Smeshery.Targets) == 0
}

// AsStarted applies the data directory to a configuration, if a start would.
func AsStarted(cfg *config.Config) (*config.Config, error) {
	if standalone := cfg.Main.Standalone && len(cfg.Smeshery.Targets) == 0; !standalone && !IsWholeNode(cfg) {
		return cfg, nil
	}
	resumed, err := datadir.Resume(cfg, time.Now())
	if errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR) { // Check reports the latter
		return cfg, nil
	}
	return resumed, err
}

// OwnerURL returns the URL with which the schemas of an external Postgres are changed. It is empty for a private one.
func OwnerURL(cfg *config.Config) string {
	return cmp.Or(cfg.Smeshery.DatabaseAdmin, cfg.Smeshery.Database)
}
