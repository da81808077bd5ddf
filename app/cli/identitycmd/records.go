package identitycmd

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/database"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/config"
	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/domain/records"
	"github.com/smeshery/smeshery/internal/platform/atomicfile"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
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
	files := nodeconfig.Files(f.set)
	in := config.Input{Args: append(files, "--data-dir", *f.dir)}
	if len(files) == 0 {
		in.Path = filepath.Join(*f.dir, datadir.NetworkFile)
	}
	cfg, _, err := config.Resolve(in)
	if err != nil {
		return nil, fmt.Errorf("%w; specify the network with --data-dir or --network", err)
	}
	return cfg, nil
}

func identityExport(ui *terminal.UI) *cobra.Command {
	f := newIdentityFlags("export IDENTITY FILE [flags]", "retire an identity and export its signing records",
		`Retires an identity on this node and writes its signing records to FILE, so that
another node can take it over without double signing. FILE does not contain the key: move
the key file to the other node, then import FILE there. Only an active identity can be
exported, because in any other state its records may be incomplete.`).withDatabase().withJSON()
	n := nodeapi.NewClient(ui, f.set, f.dir)
	return f.withArgs(2, 2, func(ctx context.Context, args []string) error {
		name := args[0]
		file := args[1]
		if err := isNew(file); err != nil { // before the identity is retired
			return err
		}
		raw, err := f.export(ctx, n, name)
		if err != nil {
			return err
		}
		if err := atomicfile.Create(file, raw, 0o600); err != nil {
			return fmt.Errorf("%s is retired, but writing its records failed: %w; repeat the command",
				name, err)
		}
		if *f.asJSON {
			return ui.PrintJSON(terminal.Object{"identity": name, "file": file})
		}
		fmt.Fprintf(ui.Stdout, "%s is retired; move its key file and its records in %s to the other node\n", name, file)
		return nil
	})
}

// export retires an identity of a running or a stopped node, and returns its records.
func (f *identityFlags) export(ctx context.Context, n *nodeapi.Client, name string) (raw []byte, err error) {
	err = n.Call(ctx, func(ctx context.Context, conn *grpc.ClientConn) error {
		reply, err := pb.NewActionServiceClient(conn).ExportIdentity(ctx, &pb.ExportIdentityRequest{Identity: name})
		raw = reply.GetRecords()
		if status.Code(err) == codes.ResourceExhausted {
			return fmt.Errorf("%s may be retired, but its records were not returned; stop the node and repeat the "+
				"command: %v", name, status.Convert(err).Message())
		}
		return err
	})
	if !errors.Is(err, nodeapi.ErrNoNode) {
		return raw, err
	}
	k, err := findKey(*f.dir, name)
	if err != nil {
		return nil, err
	}
	params, err := f.params()
	if err != nil {
		return nil, err
	}
	id := k.Key.NodeID()
	err = f.transfer(ctx, params, fmt.Sprintf("Retire and export %s (%x)", k.Name, id[:5]),
		func(t activation.Transfer) (err error) {
			raw, _, err = t.Export(ctx, id)
			return err
		})
	return raw, err
}

// transfer moves identities of a stopped node, with an entry in the audit.
func (f *identityFlags) transfer(
	ctx context.Context, params network.Params, description string, do func(activation.Transfer) error,
) error {
	cfg := activation.Config{Network: params, Identities: f.keys()}
	if *f.database == "" {
		cfg.DatabaseDir = filepath.Join(*f.dir, postgres.Dir)
	}
	return f.changeStopped(ctx, description, func(db *store.DB) error {
		return do(activation.NewTransfer(&cfg, db, time.Now))
	})
}

// isNew returns an error if a file exists, or cannot be created.
func isNew(path string) error {
	_, err := os.Lstat(path)
	switch {
	case err == nil:
		return fmt.Errorf("%s: file exists; use another name", path)
	case !errors.Is(err, fs.ErrNotExist):
		return err
	}
	trial, err := os.CreateTemp(filepath.Dir(path), ".export")
	if err != nil {
		return fmt.Errorf("%s cannot be written: %w", path, errors.Unwrap(err))
	}
	return errors.Join(trial.Close(), os.Remove(trial.Name()))
}

func identityImport(ui *terminal.UI) *cobra.Command {
	f := newIdentityFlags("import FILE|DIR... [flags]", "import one identity, or all identities of go-spacemesh nodes",
		importText).withDatabase().withJSON()
	fromPack := &unpacker{Client: nodeapi.NewClient(ui, f.set, f.dir)}
	f.set.StringVar((*string)(&fromPack.secret), "key-transfer-secret-file", "",
		"key-transfer secret `file`, if the running node uses one")
	importing := newImportFlags(f)
	return f.withArgs(1, command.Many, func(ctx context.Context, _ []string) error {
		text := ui.ForText(*f.asJSON)
		fromPack.UI = text
		if err := importing.importAny(ctx, text, fromPack); err != nil || !*f.asJSON {
			return err
		}
		return printIdentities(ui, importing.identities, terminal.Object{"dry_run": importing.dryRun})
	})
}

// importAny imports data directories, a file of identity pack, or a file of identity export.
func (m *importFlags) importAny(ctx context.Context, ui *terminal.UI, fromPack *unpacker) error {
	first := m.args[0]
	st, err := os.Stat(first)
	if err != nil {
		return err
	}
	if st.IsDir() || len(m.args) > 1 {
		return m.run(ctx, ui)
	}
	if name := m.directoryFlag(); name != "" {
		return command.Usagef("--%s applies to a go-spacemesh data directory, but %s is a file", name, first)
	}
	raw, err := command.ReadDocument(first)
	if err != nil {
		return err
	}
	switch packed, err := importer.Unpack(raw); {
	case errors.Is(err, importer.ErrNoManifest):
		return m.importExported(ctx, ui, raw)
	case err != nil:
		return fmt.Errorf("%s: %w", first, err)
	default:
		m.identities = slicesx.Map(packed, packedID)
		return fromPack.run(ctx, packed, *m.yes)
	}
}

func (m *importFlags) importExported(ctx context.Context, ui *terminal.UI, raw []byte) error {
	params, err := m.params()
	if err != nil {
		return err
	}
	description := fmt.Sprintf("Import the records of %.200q", m.args[0])
	doc, err := records.Parse(raw, &params)
	if err != nil {
		// The refusal belongs in the audit, but is also the result if the database cannot be opened.
		if database.Exists(*m.database, *m.dir) {
			_ = m.changeStopped(ctx, description, func(*store.DB) error { return err })
		}
		return err
	}
	m.identities = []namedID{{ID: doc.Identity.String()}}
	return m.importStopped(ctx, ui, params, description, []*records.Document{doc}, nil, func([]wire.NodeID) error {
		fmt.Fprintf(ui.Stdout, "imported the records of %s; %s\n", doc.Identity, listensFirstNote)
		return nil
	})
}
