package identitycmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/domain/backup"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
)

func backupRestore(ui *terminal.UI) *cobra.Command {
	f := newIdentityFlags("restore SOURCE --key FILE [flags]", "restore identities from a backup into a stopped node",
		`Restores missing keys, with their signing records and options. A
coinbase is replaced only if the backup's is newer. It is safe to repeat the
command. A backup does not record anything signed after it was taken, so the
restored identities are halted until you run "smeshery identity resume --all".`+sourceText).withDatabase().withJSON()
	flags := newBackupFlags(f.set).withMoved(f.set)
	return f.withArgs(1, 1, func(ctx context.Context, args []string) error {
		archive, err := flags.load(ctx, args[0])
		if err != nil {
			return err
		}
		if err := f.restore(ctx, archive); err != nil {
			return err
		}
		if *f.asJSON {
			return printBackupJSON(ui, archive)
		}
		fmt.Fprintf(ui.Stdout, "restored %s\nmake sure that no other node signs with them, "+
			"and then run smeshery identity resume --all\n", describeBackup(archive))
		return nil
	})
}

// restore writes the key files last, so that no key is ever there without its record.
func (f *identityFlags) restore(ctx context.Context, archive *backup.Archive) error {
	cfg, err := f.nodeSettings()
	if err != nil {
		return err
	}
	params, err := cfg.Params()
	if err != nil {
		return err
	}
	return f.transfer(ctx, params, "Restore "+describeBackup(archive), func(t activation.Transfer) error {
		missing, err := f.missingKeys(archive)
		if err != nil {
			return err
		}
		if err := t.Restore(ctx, archive.Identities...); err != nil {
			return err
		}
		if err := t.RestoreCoinbase(ctx, archive.Coinbase); err != nil {
			return err
		}
		for _, file := range missing {
			if err := keyfile.Store(f.keys(), file); err != nil {
				return err
			}
		}
		if !nodeconfig.IsWholeNode(cfg) {
			return nil
		}
		return datadir.Pin(cfg)
	})
}

// missingKeys returns the keys of a backup that the node lacks. It fails if another key has one of their names.
func (f *identityFlags) missingKeys(archive *backup.Archive) (missing []keyfile.Identity, _ error) {
	present, err := loadKeys(*f.dir)
	if err != nil && !errors.Is(err, keyfile.ErrNoKeys) {
		return nil, err
	}
	hasKey := make(map[wire.NodeID]bool)
	hasName := make(map[string]bool)
	for _, file := range present {
		hasKey[file.Key.NodeID()] = true
		hasName[file.Name] = true
	}
	for _, identity := range archive.Identities {
		if hasKey[identity.Key.NodeID()] {
			continue
		}
		if hasName[identity.Name] {
			return nil, fmt.Errorf("%s in %s differs from the key in the backup; rename that file and repeat the "+
				"command", identity.Name, f.keys())
		}
		missing = append(missing, keyfile.Identity{Name: identity.Name, Key: identity.Key.Key})
	}
	return missing, nil
}
