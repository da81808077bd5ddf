package historyfile

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/app/gospacemesh"
	"github.com/smeshery/smeshery/app/history"
	"github.com/smeshery/smeshery/app/history/rowfile"
	"github.com/smeshery/smeshery/pkg/network"
)

// Open opens the directory of a recording, or a database file. params are required for a
// Database; they must be nil for a recording, whose manifest has them.
func Open(ctx context.Context, path string, params *network.Params) (history.Source, error) {
	st, err := os.Stat(path)
	if err != nil {
		return nil, &history.Error{Path: path, Err: rowfile.WithoutPath(err)}
	}
	if st.IsDir() {
		if params != nil {
			return nil, &history.Error{
				Path: path, Err: fmt.Errorf("a recording's network is defined in its %s; omit the network flags",
					manifestFile),
			}
		}
		return openRecording(ctx, path)
	}
	if filepath.Base(path) == manifestFile {
		return nil, &history.Error{Path: path,
			Err: fmt.Errorf("expected the recording's directory, not its %s", manifestFile)}
	}
	if params == nil {
		return nil, &history.Error{
			Path: path,
			Err:  errors.New("unknown network: the database does not identify it; use --network, --preset or --config"),
		}
	}
	d, err := openDatabase(ctx, path, *params)
	if err != nil {
		return nil, err
	}
	if d.Network.Restored > 0 {
		return nil, errors.Join(&history.Error{
			Path: path, Err: errors.New(
				"the node was recovered from a checkpoint; only a history from genesis can be replayed"),
		}, d.Close())
	}
	return d, nil
}

// openDatabase opens a history of either format.
func openDatabase(ctx context.Context, path string, params network.Params) (*rowfile.Database, error) {
	if err := validate(&params); err != nil {
		return nil, &history.Error{Path: path, Err: err}
	}
	return rowfile.OpenHistory(ctx, path, params, layoutOf)
}

// layoutOf returns the layout of a file with a header. The version of a state.sql does not matter to a reader, which
// finds the columns by their names.
func layoutOf(h rowfile.Header) (rowfile.Layout, error) {
	if h.Application != rowfile.SmesheryApplication {
		return gospacemesh.StateLayout(), nil
	}
	if h.Version != smesheryVersion {
		return rowfile.Layout{}, &history.VersionError{Format: history.Smeshery, Got: h.Version, Known: smesheryVersion}
	}
	return smesheryLayout(), nil
}
