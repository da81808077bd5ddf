package node

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/textfile"
	"github.com/smeshery/smeshery/pkg/atx"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// ErrOtherNetwork is returned for a data directory that belongs to another network.
var ErrOtherNetwork = errors.New("the data directory belongs to another network")

// genesisFile has the same name and format as in go-spacemesh.
const genesisFile = "genesis.json"

type genesis struct {
	GenesisTime time.Time
	ExtraData   string
	Accounts    map[string]uint64
}

func genesisOf(g network.Genesis) genesis {
	out := genesis{GenesisTime: g.Time, ExtraData: g.ExtraData, Accounts: make(map[string]uint64, len(g.Accounts))}
	for _, a := range g.Accounts {
		out.Accounts[a.Address] = a.Balance
	}
	return out
}

// ReadGenesis reads the genesis file in the data directory of a node, Smeshery's or
// go-spacemesh's (spec 09 §12). The error is fs.ErrNotExist if there is none.
func ReadGenesis(dir string) (out network.Genesis, err error) {
	path := filepath.Join(dir, genesisFile)
	g, err := readGenesis(path)
	if err != nil {
		return out, err
	}
	out = network.Genesis{Time: g.GenesisTime.UTC(), ExtraData: g.ExtraData}
	for _, a := range slices.Sorted(maps.Keys(g.Accounts)) {
		out.Accounts = append(out.Accounts, network.GenesisAccount{Address: a, Balance: g.Accounts[a]})
	}
	return out, nil
}

func readGenesis(path string) (g genesis, err error) {
	raw, err := textfile.Read(path, textfile.Large)
	if err != nil {
		return g, err
	}
	if err := json.Unmarshal(raw, &g); err != nil {
		return g, fmt.Errorf("%s: %w", path, textfile.WithLine(raw, err))
	}
	return g, nil
}

// difference describes the first field in which two geneses differ; empty if none.
func (g genesis) difference(other genesis) string {
	switch {
	case !g.GenesisTime.Equal(other.GenesisTime):
		return fmt.Sprintf("genesis time %s, not %s",
			g.GenesisTime.Format(time.RFC3339), other.GenesisTime.Format(time.RFC3339))
	case g.ExtraData != other.ExtraData:
		return fmt.Sprintf("genesis extra data %q, not %q", g.ExtraData, other.ExtraData)
	case !maps.Equal(g.Accounts, other.Accounts):
		return "different genesis accounts"
	}
	return ""
}

// ErrOtherDatabase is returned for a database that belongs to another network.
var ErrOtherDatabase = errors.New("the database belongs to another network")

// CheckNetwork refuses a database of another network, before any service starts. It
// returns the layer from which a checkpoint was restored, or 0.
func CheckNetwork(ctx context.Context, db store.Querier, genesis network.Genesis) (wire.LayerID, error) {
	have, found, err := state.ReadGenesis(ctx, db)
	if err != nil {
		return 0, unlessUnmigrated(err)
	}
	if expected := genesis.ID(); found && have.ID != expected {
		return 0, fmt.Errorf("%w: expected genesis id %x, got %x; use another database, or create one",
			ErrOtherDatabase, expected[:], have.ID[:])
	}
	return have.Restored, nil
}

// checkRules refuses a database whose history has other rules. A data directory pins them too, but a pod has none.
func (c *Config) checkRules(ctx context.Context, db store.Querier) error {
	stored, err := state.ReadRules(ctx, db)
	if configured := atx.PostRules(&c.Network); stored.Post != "" && stored.Post != configured {
		return fmt.Errorf("%w: its PoST parameters are %s, but the configuration has %s; restore the old values, "+
			"because different ones would let anyone get identities cancelled",
			ErrOtherDatabase, stored.Post, configured)
	}
	nothingToCompare := stored.Settings == "" || c.Settings == nil
	if err != nil || nothingToCompare {
		return unlessUnmigrated(err)
	}
	// A sync fetches ATXs before layers. The first layer of a genesis or a checkpoint is stored ahead of its time.
	clock := c.Network.Clock()
	reached := min(max(stored.Layer, c.Network.FirstLayer(stored.Epoch)), clock.LayerAt(c.Now()))
	if err := c.Settings.CheckRules(stored.Settings, clock.Start(reached)); err != nil {
		return fmt.Errorf("%w: %w, or sync again in another database", ErrOtherDatabase, err)
	}
	return nil
}

// unlessUnmigrated drops the error of a database that is not migrated yet, which the services report.
func unlessUnmigrated(err error) error {
	switch store.Code(err) {
	case "42P01", "3F000", "42501", "42703": // no such table, schema, permission, column
		return nil
	}
	return err
}

// claimDir writes the genesis file of a new data directory. An existing one must match.
func claimDir(dir string, network network.Genesis) error {
	err := CheckDir(dir, network)
	if errors.Is(err, fs.ErrNotExist) {
		return write(filepath.Join(dir, genesisFile), genesisOf(network))
	}
	return err
}

// CheckDir refuses a data directory of another network. The error is fs.ErrNotExist if no node has run in it.
func CheckDir(dir string, network network.Genesis) error {
	found, err := readGenesis(filepath.Join(dir, genesisFile))
	if err != nil {
		return err
	}
	if d := found.difference(genesisOf(network)); d != "" {
		return fmt.Errorf("%s: %w: it has %s; use its settings, or another --data-dir", dir, ErrOtherNetwork, d)
	}
	return nil
}

// write writes the file atomically.
func write(path string, g genesis) error {
	raw, err := json.Marshal(g)
	if err != nil {
		return err
	}
	return atomicfile.Replace(path, append(raw, '\n'), 0o600)
}
