package cli

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/internal/platform/keyfile"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/internal/platform/store/postgres"
	read "github.com/smeshery/smeshery/internal/platform/store/read/activation"
	"github.com/smeshery/smeshery/pkg/wire"
)

// listedIdentity is a row of the list. Step, Data and Note are only known of a running node.
type listedIdentity struct {
	Name string `json:"name"`
	ID   string `json:"id"`
	Step string `json:"step,omitempty"`
	Data string `json:"data,omitempty"`
	Note string `json:"note,omitempty"`
}

func identityList(e *env) *cobra.Command {
	f := newIdentityFlags("list [flags]", "list the identities of a data directory", `Lists the identities whose keys are in a data directory. If the node is running, it also
shows the step of each, the state of its PoST data, and identities whose post-service is
connected but whose key is missing.`)
	f.database = f.set.String("database", "", "`URL` of the node's Postgres, if it is not in the data directory")
	asJSON := f.set.Bool("json", false, "print JSON")
	return e.withRun(f.command, func(ctx context.Context, args []string) (int, error) {
		if err := f.parse(args, 0, 0); err != nil {
			return exitError, err
		}
		found, err := f.load()
		if err != nil && !errors.Is(err, keyfile.ErrNoKeys) {
			return exitError, err
		}
		steps, unknown, err := f.running(ctx)
		if err != nil {
			return exitError, err
		}
		out := []listedIdentity{}
		for _, k := range found {
			i := listedIdentity{Name: k.Name, ID: k.Key.NodeID().String()}
			if s, ok := steps[k.Key.NodeID()]; ok {
				i.Step, i.Data, i.Note = string(s.Step), s.Data(), s.Message
			}
			out = append(out, i)
		}
		for _, u := range unknown {
			out = append(out, listedIdentity{
				ID: u.Node.String(), Note: fmt.Sprintf("post-service connected with %d units, but its key file is missing here", u.Units),
			})
		}
		if *asJSON {
			return exitOK, json.NewEncoder(e.stdout).Encode(out)
		}
		table := tabwriter.NewWriter(e.stdout, 0, 0, 2, ' ', 0)
		for _, i := range out {
			if i.Name == "" {
				i.Name = "-"
			}
			fmt.Fprintln(table, strings.TrimRight(strings.Join([]string{i.Name, i.ID, i.Step, i.Data, i.Note}, "\t"), "\t"))
		}
		return exitOK, table.Flush()
	})
}

// running reads the steps of a running node's identities, and the post-services whose
// identities have no key here. It returns nothing if no node is running.
func (f *identityFlags) running(ctx context.Context) (map[wire.NodeID]read.IdentityStep, []read.UnknownPostService, error) {
	url := *f.database
	if url == "" {
		var err error
		if url, err = postgres.RunningURL(postgres.Config{Dir: filepath.Join(*f.dir, "postgres")}); err != nil {
			return nil, nil, nil // no node is running
		}
	}
	db, err := store.Open(ctx, store.Config{URL: url, ReadOnly: true, MaxConns: 1, AllowSuperuser: true})
	switch {
	case err != nil && *f.database == "":
		return nil, nil, nil // the socket of a node that was killed
	case err != nil:
		return nil, nil, err
	}
	defer db.Close()
	list, err := read.Steps(ctx, db)
	if err != nil {
		return nil, nil, err
	}
	steps := make(map[wire.NodeID]read.IdentityStep, len(list))
	for _, s := range list {
		steps[s.Node] = s
	}
	unknown, err := read.UnknownPostServices(ctx, db)
	return steps, unknown, err
}
