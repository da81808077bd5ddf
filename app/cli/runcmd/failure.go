package runcmd

import (
	"time"

	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/node/datadir"
)

// recordingFailure runs the process of a data directory, and leaves its error there for smeshery status.
func recordingFailure(dir string, run func() error) error {
	datadir.ForgetFailure(dir)
	if err := run(); err != nil {
		datadir.RecordFailure(dir, time.Now(), err)
		return err
	}
	datadir.ForgetFailure(dir) // a second start may have failed meanwhile
	return nil
}

// recordingResolver also records the errors of settings, as long as a flag names the data directory.
func recordingResolver(in config.Input) nodeconfig.Resolver {
	return func(args []string) (*config.Config, error) {
		cfg, err := nodeconfig.ResolveFrom(in)(args)
		if dir := dataDirIn(args); err != nil && dir != "" {
			datadir.RecordFailure(dir, time.Now(), err)
		}
		return cfg, err
	}
}

// dataDirIn returns the data directory in some recorded flags; empty if they have none.
func dataDirIn(recorded []string) string { return lastValue(recorded, "data-dir", "data-folder") }
