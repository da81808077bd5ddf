package identitycmd

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"filippo.io/age"
	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/importer"
	"github.com/smeshery/smeshery/internal/domain/backup"
	"github.com/smeshery/smeshery/internal/platform/shell"
	"github.com/smeshery/smeshery/internal/platform/slicesx"
)

const sourceText = `

SOURCE is either the node's --backup-destination, which selects the newest backup, or a single NAME.age file.
See docs/operations/backups.md.`

var errNoResources = errors.New("the backup has no operator-managed identities; use smeshery identity backup restore")

func identityBackup(ui *terminal.UI) *cobra.Command {
	return command.Parent(ui, "backup", "create, verify and restore identity backups",
		"A node writes backups automatically if --backup-destination and --backup-recipients are set.",
		backupCreate(ui), backupVerify(ui), backupRestore(ui), backupManifest(ui))
}

func backupCreate(ui *terminal.UI) *cobra.Command {
	return nodeapi.Command(ui, "create", "write a backup now and print its location",
		func(ctx context.Context, conn *grpc.ClientConn, _ []string) (*pb.CreateBackupResponse, error) {
			return pb.NewActionServiceClient(conn).CreateBackup(ctx, new(pb.CreateBackupRequest))
		},
		func(t *terminal.Table, written *pb.CreateBackupResponse) {
			fmt.Fprintf(t, "backup\t%s\nkeys\t%d\n", written.Address, written.Keys)
		})
}

// backupFlags say how a backup is read.
type backupFlags struct {
	key   string
	moved []string
}

func newBackupFlags(set *pflag.FlagSet) *backupFlags {
	b := new(backupFlags)
	set.StringVar(&b.key, "key", "", "`file` with a recipient's private key, as written by age-keygen")
	return b
}

func (b *backupFlags) withMoved(set *pflag.FlagSet) *backupFlags {
	set.StringSliceVar(&b.moved, "moved", nil,
		"`names` of key files that have moved to another node since the backup; they are restored as retired")
	return b
}

func (b *backupFlags) privateKeys() ([]age.Identity, error) {
	if b.key == "" {
		return nil, command.Usagef("--key is required")
	}
	keys, err := backup.ReadKeys(b.key)
	if err != nil {
		return nil, fmt.Errorf("--key: %w", err)
	}
	return keys, nil
}

func (b *backupFlags) load(ctx context.Context, source string) (*backup.Archive, error) {
	keys, err := b.privateKeys()
	if err != nil {
		return nil, err
	}
	archive, err := backup.Load(ctx, source, keys)
	if err != nil {
		return nil, err
	}
	for _, name := range b.moved {
		at := slices.IndexFunc(archive.Identities, func(i backup.Identity) bool { return i.Name == name })
		if at < 0 {
			return nil, command.Usagef("--moved %s: the backup has no such key file", name)
		}
		archive.Identities[at].Retired = true
	}
	return archive, nil
}

func describeBackup(archive *backup.Archive) string {
	return fmt.Sprintf("the backup of %s with %s",
		archive.Created.Format(time.RFC3339), english.Plural(len(archive.Identities), "key", ""))
}

// nodeCoinbase returns the coinbase that was set through the API; empty if there is none.
func nodeCoinbase(archive *backup.Archive) string {
	if archive.Coinbase == nil {
		return ""
	}
	return archive.Coinbase.Address
}

func printBackupJSON(ui *terminal.UI, archive *backup.Archive) error {
	identities := slicesx.Map(archive.Identities, func(i *backup.Identity) namedID {
		return namedID{Name: i.Name, ID: i.Key.NodeID().String()}
	})
	return printIdentities(ui, identities, terminal.Object{"created": archive.Created})
}

func backupVerify(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "verify SOURCE --key FILE [flags]", Short: "decrypt a backup and list its identities",
		Long: "Checks that a backup can be restored with your private key. No node is required." + sourceText,
	}
	flags := newBackupFlags(c.Flags())
	asJSON := command.JSONFlag(c.Flags())
	return command.WithArgs(c, 1, 1, func(ctx context.Context, args []string) error {
		archive, err := flags.load(ctx, args[0])
		if err != nil {
			return err
		}
		if *asJSON {
			return printBackupJSON(ui, archive)
		}
		fmt.Fprintf(ui.Stdout, "%s is intact\n", describeBackup(archive))
		if coinbase := nodeCoinbase(archive); coinbase != "" {
			fmt.Fprintf(ui.Stdout, "the node's coinbase was set to %.100q\n", coinbase)
		}
		table := ui.Table()
		list := table.List("name", "id", "retired", "coinbase")
		for _, identity := range archive.Identities {
			shortID := fmt.Sprintf("%.10s", identity.Key.NodeID().String())
			list.Row(identity.Name, shortID, identity.Retired, cmp.Or(identity.Options.Coinbase, "the node's"))
		}
		return table.Flush()
	})
}

func backupManifest(ui *terminal.UI) *cobra.Command {
	c := &cobra.Command{
		Use: "manifest SOURCE --key FILE [flags]", Short: "print a backup's Secrets and resources for kubectl",
		Long: `Prints the identities managed by the Kubernetes operator, including their private keys.
Pipe the output into "kubectl apply --server-side --force-conflicts -f -". Each identity then waits
until you use its ticket to confirm that no other node signs for it.` + sourceText,
	}
	set := c.Flags()
	flags := newBackupFlags(set).withMoved(set)
	manifest := importer.Manifest{Name: "backup"}
	set.StringVar(&manifest.Namespace, "namespace", "smeshery", "`name` of the node's Kubernetes namespace")
	set.StringVar(&manifest.Release, "release", "smeshery", "`name` of the node's Helm release")
	onlyKey := set.String("only-key-of", "", "print only the key Secret of the Identity with this `name`")
	return command.WithArgs(c, 1, 1, func(ctx context.Context, args []string) error {
		archive, err := flags.load(ctx, args[0])
		if err != nil {
			return err
		}
		if *onlyKey != "" {
			secret, err := manifest.EncodeKeySecret(archive, *onlyKey)
			if err == nil {
				_, err = ui.Stdout.Write(secret)
			}
			return err
		}
		objects, others, err := manifest.EncodeBackup(archive)
		if err != nil {
			return err
		}
		if len(others) == len(archive.Identities) {
			return errNoResources
		}
		if len(others) > 0 {
			fmt.Fprintf(ui.Stderr, "skipped %d keys, such as %q, because the operator does not manage them; "+
				"use smeshery identity backup restore\n", len(others), others[0])
		}
		if coinbase := nodeCoinbase(archive); coinbase != "" {
			fmt.Fprintf(ui.Stderr, "no resource has the node's coinbase; set it again with "+
				"smeshery reward set-coinbase %s\n", shell.Quote(coinbase))
		}
		_, err = ui.Stdout.Write(objects)
		return err
	})
}
