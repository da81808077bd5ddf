package cli

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/internal/config"
	"github.com/smeshery/smeshery/internal/node"
	"github.com/smeshery/smeshery/internal/node/datadir"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/activation"
)

// params returns the parameters of the node's network.
func (f *identityFlags) params() (network.Params, error) {
	cfg, err := f.settings()
	if err != nil {
		return network.Params{}, err
	}
	return cfg.Params()
}

func (f *identityFlags) settings() (*config.Config, error) {
	path := cmp.Or(*f.config, filepath.Join(*f.dir, datadir.NetworkFile))
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("%w; name the network with --data-dir or --config", err)
	}
	cfg, _, err := config.Resolve(config.Input{File: raw})
	return cfg, err
}

// open opens the tables of activation, in the database of --database or in the private one
// of the data directory, which it starts if necessary. If the node is running, it connects
// to its database if shared is true, and returns an error otherwise.
func (f *identityFlags) open(ctx context.Context, shared bool) (db *store.DB, done func(), err error) {
	url, stop := *f.database, func() {}
	if url == "" {
		if url, stop, err = f.privateDatabase(ctx, shared); err != nil {
			return nil, nil, err
		}
	}
	if err := store.Migrate(ctx, url, node.Schemas()...); err != nil {
		stop()
		return nil, nil, err
	}
	db, err = store.Open(ctx, store.Config{URL: url, Schema: activation.Schema().Name, MaxConns: 2, AllowSuperuser: true})
	if err != nil {
		stop()
		return nil, nil, err
	}
	return db, func() { db.Close(); stop() }, nil
}

func (f *identityFlags) privateDatabase(ctx context.Context, shared bool) (url string, stop func(), err error) {
	cfg := postgres.Config{Dir: filepath.Join(*f.dir, "postgres")}
	server, err := postgres.Start(ctx, cfg)
	switch {
	case errors.Is(err, postgres.ErrInUse) && shared:
		url, err = postgres.RunningURL(cfg)
		return url, func() {}, err
	case errors.Is(err, postgres.ErrInUse):
		return "", nil, fmt.Errorf("%w; stop the node first", err)
	case err != nil:
		return "", nil, err
	}
	return server.URL(server.Database()), func() {
		stopping, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
		defer cancel()
		server.Stop(stopping)
	}, nil
}

func identityExport(e *env) *cobra.Command {
	f := newIdentityFlags("export NAME.key FILE [flags]", "retire an identity and export its signing records", `Retires an identity on this node and writes the records of what it signed to FILE, so
	that another node can continue with it and never signs twice. FILE does not contain the
	key: move the key file to the other node, then import FILE there. Only an import ends the
	retirement.`).withDatabase()
	return e.withRun(f.command, func(ctx context.Context, args []string) (int, error) {
		if err := f.parse(args, 2, 2); err != nil {
			return exitError, err
		}
		k, err := f.find(f.rest[0])
		if err != nil {
			return exitError, err
		}
		params, err := f.params()
		if err != nil {
			return exitError, err
		}
		if err := isNew(f.rest[1]); err != nil { // before the identity is retired
			return exitError, err
		}
		db, done, err := f.open(ctx, true)
		if err != nil {
			return exitError, err
		}
		defer done()
		raw, err := activation.ExportRecords(ctx, db, time.Now(), params.Genesis.ID(), k.Key.NodeID())
		if err != nil {
			return exitError, err
		}
		if err := atomicfile.Create(f.rest[1], raw, 0o600); err != nil {
			return exitError, fmt.Errorf("%s is retired, but writing its records failed: %w; run the same command again", k.Key.NodeID(), err)
		}
		fmt.Fprintf(e.stdout, "%s is retired; its records are in %s; move them to the other node with %s\n", k.Key.NodeID(), f.rest[1], filepath.Join(f.keys(), k.Name))
		return exitOK, nil
	})
}

// isNew returns an error if a file exists, or if that cannot be checked.
func isNew(path string) error {
	_, err := os.Lstat(path)
	switch {
	case err == nil:
		return fmt.Errorf("%s: file exists; use another name", path)
	case errors.Is(err, fs.ErrNotExist):
		return nil
	}
	return err
}

func identityImport(e *env) *cobra.Command {
	f := newIdentityFlags("import FILE|DIR [flags]", "import an identity, or all identities of a go-spacemesh node", importText).withDatabase()
	m := newMoveFlags(f)
	return e.withRun(f.command, func(ctx context.Context, args []string) (int, error) {
		if err := f.parse(args, 1, 1); err != nil {
			return exitError, err
		}
		st, err := os.Stat(f.rest[0])
		if err != nil {
			return exitError, err
		}
		if st.IsDir() {
			return m.run(ctx, e)
		}
		if name := m.directoryFlag(); name != "" {
			return exitError, usagef("--%s is for the data directory of a go-spacemesh node, but %s is a file", name, f.rest[0])
		}
		if st.Size() > maxDocument {
			return exitError, fmt.Errorf("%s has %d bytes; files of identity export have at most %d", f.rest[0], st.Size(), maxDocument)
		}
		raw, err := os.ReadFile(f.rest[0])
		if err != nil {
			return exitError, err
		}
		params, err := f.params()
		if err != nil {
			return exitError, err
		}
		db, done, err := f.open(ctx, true)
		if err != nil {
			return exitError, err
		}
		defer done()
		id, err := activation.ImportRecords(ctx, db, params.Genesis.ID(), raw)
		if err != nil {
			return exitError, err
		}
		fmt.Fprintf(e.stdout, "imported the records of %s\n", id)
		return exitOK, nil
	})
}

// maxDocument is the most bytes of an exported file; a year of an identity is some megabytes.
const maxDocument = 256 << 20
