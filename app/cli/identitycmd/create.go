package identitycmd

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/app/cli/render"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	read "github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/signing"
	"github.com/smeshery/smeshery/services/activation"
)

// maxCreated is the most key files that one command writes.
const maxCreated = 100_000

// The values of the argument total, which says whether existing key files are part of a count.
const (
	countIsTotal      = true
	countIsAdditional = false
)

func identityCreate(ui *terminal.UI) *cobra.Command {
	f := newIdentityFlags("create [NAME.key …] [flags]", "create identities",
		`Creates key files in go-spacemesh's format, with the given names or the next unused ones. A
running node creates up to 10,000 at a time and starts using them immediately. If the node is stopped, the
files are written to the data directory for its next start.`).withJSON()
	client := nodeapi.NewClient(ui, f.set, f.dir)
	request := new(pb.AddIdentitiesRequest)
	f.set.Uint32Var(&request.Count, "count", 1, "`number` of identities to create if no name is given")
	f.set.StringVar(&request.Prefix, "prefix", "",
		"running node: name them `PREFIX`-0001.key and so on; default identity")
	f.set.Uint32Var(&request.Units, "units", 0,
		"running node: `number` of units per identity; default is from the node's settings")
	f.set.StringVar(&request.Coinbase, "coinbase", "", "running node: reward `address`; default is the node's coinbase")
	f.set.StringVar(&request.Placement, "placement", "",
		"running node: `name` of the storage worker or disk for the PoST data, or WORKER:DISK; default is any disk")
	f.set.StringVar(&request.Schedule, "schedule", "", "running node: PoET schedule `name`, or auto")
	f.set.Func("tags", "running node: `tags` such as customer=acme,rack=7",
		func(text string) error { return addTags(request, text) })
	f.set.BoolVar(&request.DryRun, "dry-run", false, "running node: only show what would be created")
	total := f.set.Bool("total", false,
		"stopped node: count existing key files toward --count, and create only the missing ones")
	database := f.set.String("database", "",
		"with --total: `URL` of the node's Postgres, to avoid creating a new key in place of a lost one")
	create := func(ctx context.Context, text *terminal.UI) ([]namedID, error) {
		hasOptions := request.Units != 0 || request.DryRun || len(request.Tags) > 0 ||
			cmp.Or(request.Prefix, request.Coinbase, request.Placement, request.Schedule) != ""
		needsNode := client.API != "" || hasOptions
		if *total {
			if needsNode {
				return nil, command.Usagef("--total prepares a data directory, and cannot be combined with flags for " +
					"a running node")
			}
			return f.createMissing(ctx, text, *database, int(request.Count))
		}
		request.Names = f.args
		request.Prefix = cmp.Or(request.Prefix, "identity")
		created, err := f.addIdentities(ctx, text, client, request)
		// No node is running, so we write the files here.
		if errors.Is(err, nodeapi.ErrNoNode) && !needsNode {
			return f.createKeyFiles(ctx, text, int(request.Count), countIsAdditional)
		}
		return created, err
	}
	return f.withArgs(0, command.Many, func(ctx context.Context, _ []string) error {
		created, err := create(ctx, ui.ForText(*f.asJSON))
		if err != nil || !*f.asJSON {
			return err
		}
		return printIdentities(ui, created, nil)
	})
}

// addTags refuses an empty value, as from a variable that is not set, because new identities have no tag to remove.
func addTags(r *pb.AddIdentitiesRequest, text string) error {
	given, err := tags.Parse(text)
	if err == nil && len(tags.Set{}.With(given)) < len(given) {
		return errors.New("expected a value for each key")
	}
	r.Tags = tags.Set(r.Tags).With(given)
	return err
}

// createMissing creates key files until there are count of them. With the URL of the node's database, it creates none
// if one of them would take the name of a lost key.
func (f *identityFlags) createMissing(ctx context.Context, ui *terminal.UI, url string, count int) ([]namedID, error) {
	if url != "" {
		lost, err := f.lostKey(ctx, url, count)
		if err != nil {
			return nil, err
		}
		if lost != "" {
			fmt.Fprintf(ui.Stdout, "created nothing: %s must be restored from a replica or a backup first\n", lost)
			return nil, nil
		}
	}
	return f.createKeyFiles(ctx, ui, count, countIsTotal)
}

// addIdentities has a running node create identities. It waits for the ids of named ones, which post-services need. For
// JSON it waits for all ids.
func (f *identityFlags) addIdentities(
	ctx context.Context, ui *terminal.UI, n *nodeapi.Client, r *pb.AddIdentitiesRequest,
) (created []namedID, err error) {
	err = n.Call(ctx, func(ctx context.Context, conn *grpc.ClientConn) error {
		done, err := pb.NewActionServiceClient(conn).AddIdentities(ctx, r)
		if err != nil {
			return err
		}
		if r.DryRun {
			table := ui.Table()
			render.Effects(table, done.GetPreview().GetEffects())
			render.Outcome(table, nil)
			return table.Flush()
		}
		if len(r.Names) == 0 {
			fmt.Fprintln(ui.Stdout, "created", nameRange(done.Created))
		}
		names := r.Names
		if *f.asJSON && len(names) == 0 {
			names = done.Created
		}
		for _, name := range names {
			id, err := awaitListed(ctx, pb.NewNodeServiceClient(conn), name)
			if err != nil {
				return fmt.Errorf("%s was added, but is not listed yet: %s", name, status.Convert(err).Message())
			}
			fmt.Fprintf(ui.Stdout, "%s %s\n", name, id)
			created = append(created, namedID{Name: name, ID: id})
		}
		return nil
	})
	return created, err
}

// nameRange shortens a list of generated names.
func nameRange(names []string) string {
	if len(names) <= 2 {
		return strings.Join(names, " and ")
	}
	return fmt.Sprintf("%d identities, %s to %s", len(names), names[0], names[len(names)-1])
}

// awaitListed returns the id of a new identity. A node lists an identity once its worker has stored a step.
func awaitListed(ctx context.Context, client pb.NodeServiceClient, name string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	for {
		h, err := client.GetIdentity(ctx, &pb.GetIdentityRequest{Identity: name})
		if status.Code(err) != codes.NotFound || actor.Sleep(ctx, 500*time.Millisecond) != nil {
			return h.GetIdentity().GetId(), err
		}
	}
}

// lostKey returns a name that --total would give to a new key although an identity of the node has it, as after the
// loss of a volume. The real key could then not be copied back, and a backup would replace it.
func (f *identityFlags) lostKey(ctx context.Context, url string, count int) (string, error) {
	names, err := f.newNames(count, countIsTotal)
	if err != nil || len(names) == 0 {
		return "", err
	}
	db, err := store.Open(ctx, store.Config{URL: url, ReadOnly: true, MaxConns: 1})
	if err != nil {
		return "", err
	}
	defer db.Close()
	steps, err := read.Steps(ctx, db)
	for _, s := range steps {
		if s.Step != read.StepRetired && slices.Contains(names, s.Name) {
			return s.Name, nil
		}
	}
	return "", err
}

// newNames returns the names of the key files to create: the arguments, or else count unused names. With total, the
// existing files count too.
func (f *identityFlags) newNames(count int, total bool) ([]string, error) {
	found, err := loadKeys(*f.dir)
	switch {
	case err != nil && !errors.Is(err, keyfile.ErrNoKeys):
		return nil, err
	case len(f.args) == 0 && count > maxCreated:
		return nil, command.Usagef("--count %d, expected at most %d", count, maxCreated)
	case len(f.args) == 0:
		if total {
			count -= len(found)
		}
		return datadir.NewNames(found, count), nil
	}
	exists := make(map[string]bool)
	for _, k := range found {
		exists[k.Name] = true
	}
	for _, name := range f.args {
		isKeyName := filepath.Base(name) == name && strings.HasSuffix(name, ".key") && name != ".key"
		switch {
		case !isKeyName:
			return nil, command.Usagef("%q, expected a name such as a.key", name)
		case exists[name]:
			return nil, fmt.Errorf("%s already exists; keys are never overwritten", name)
		}
	}
	return f.args, nil
}

// createKeyFiles generates keys in the directory of a stopped node. It first records that they are new, so that the
// node knows that they have signed nothing.
func (f *identityFlags) createKeyFiles(
	ctx context.Context, ui *terminal.UI, count int, total bool,
) (created []namedID, _ error) {
	if err := datadir.Check(*f.dir); err != nil {
		return nil, err
	}
	names, err := f.newNames(count, total)
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(f.keys(), 0o700); err != nil {
		return nil, err
	}
	files := make([]keyfile.Identity, len(names))
	for i, name := range names {
		var seed [32]byte
		_, _ = rand.Read(seed[:]) // never fails
		files[i] = keyfile.Identity{Name: name, Key: signing.NewKey(seed)}
	}
	if err := activation.RecordGenerated(ctx, f.keys(), files...); err != nil {
		return nil, err
	}
	for _, k := range files {
		switch err := keyfile.Store(f.keys(), k); {
		case total && errors.Is(err, os.ErrExist):
			continue // created by another replica at the same time
		case err != nil:
			return nil, err
		}
		fmt.Fprintf(ui.Stdout, "%s %s\n", k.Name, k.Key.NodeID())
		created = append(created, namedID{Name: k.Name, ID: k.Key.NodeID().String()})
	}
	return created, nil
}
