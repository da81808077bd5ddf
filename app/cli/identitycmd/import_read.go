package identitycmd

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/internal/poet/poetclient"
)

// read returns the plan for the data directory of one old node.
func (m *importFlags) read(
	ctx context.Context, old string, cfg *config.Config, options importer.Options,
) (_ *importer.Plan, err error) {
	options.Dir = old
	options.PostDirs = m.postDirs
	if options.PostDirs == nil {
		options.PostDirs = usualPostDirs(old, cfg)
	}
	if !cfg.Main.Standalone {
		if options.PoETs, err = poetAddresses(cfg); err != nil {
			return nil, err
		}
	}
	return importer.Read(ctx, options)
}

// usualPostDirs returns the places in which an old node usually has its PoST data, unless they are known to be missing.
func usualPostDirs(old string, cfg *config.Config) []string {
	home, _ := os.UserHomeDir()
	usual := []string{filepath.Join(old, "post"), cfg.Smeshing.Opts.DataDir, filepath.Join(home, "post", "data")}
	return slices.DeleteFunc(usual, func(dir string) bool {
		_, err := os.Stat(dir)
		return errors.Is(err, fs.ErrNotExist)
	})
}

// poetAddresses returns the normalized addresses of the PoETs of all schedules.
func poetAddresses(cfg *config.Config) (addresses []string, _ error) {
	for _, schedule := range cfg.Schedules().All {
		for _, address := range schedule.PoETs {
			client, err := poetclient.New(poetclient.Config{Address: address})
			if err != nil {
				return nil, err
			}
			addresses = append(addresses, client.Address())
		}
	}
	return addresses, nil
}
