package identitycmd

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation"
)

// soleSigner is the only thing about signing that an operator is asked, because no node can know it.
const soleSigner = `Confirm that no other node signs with these keys, and that none ever will: not the original of
this node, a copy, a backup that may be started, or a go-spacemesh node. Otherwise two nodes
will sign for the same slot, and the network will cancel the identities permanently.`

// stoppedNetwork is asked where the evidence that a node waits for cannot exist.
const stoppedNetwork = `Also confirm that the whole network has stopped, has no identities on other nodes, or has pruned
an epoch that this node needs, and that this node's peers have the last ATXs of its identities.
If this node is merely cut off from the network, it may sign a second ATX for an epoch, and the
network will cancel the identities permanently.`

const listensFirstNote = "signing starts once the node has been synced for two layers with no sign of another node"

func (f *identityFlags) yesFlag() *bool {
	return f.set.Bool("yes", false, "confirm that no other node signs with the keys, or ever will")
}

func identityResume(ui *terminal.UI) *cobra.Command {
	f := newIdentityFlags("resume IDENTITY | --all [flags]", "resume signing after confirming that no other node signs",
		`An identity halts if another node may be signing for it: either the network has a signature that this
node did not make, or this node is a copy. Stop this node and every other node that has the key, then run this
command. It also brings back a retired identity whose last node was lost along with its records.

The identity first listens for two layers, and halts again if it detects another node. It does not
sign for earlier layers. Listening requires a peer that has recent ballots from other nodes. If the
whole network has stopped, add --network-stopped. See docs/concepts/signing.md.`).withDatabase()
	yes := f.yesFlag()
	all := f.set.Bool("all", false, "resume all halted identities")
	stopped := f.set.Bool("network-stopped", false,
		"confirm that no other node is voting; with --all, also resume listening identities")
	return f.withArgs(0, 1, func(ctx context.Context, args []string) error {
		if *all == (len(args) > 0) {
			return command.Usagef("expected either an identity or --all")
		}
		return f.resume(ctx, ui, args, resumeOptions{yes: *yes, networkStopped: *stopped})
	})
}

type resumeOptions struct{ yes, networkStopped bool }

// resume resumes the named identity, or all halted ones.
func (f *identityFlags) resume(ctx context.Context, ui *terminal.UI, names []string, options resumeOptions) error {
	var ids []wire.NodeID
	whom := "the halted identities"
	for _, name := range names {
		k, err := findKey(*f.dir, name)
		if err != nil {
			return err
		}
		id := k.Key.NodeID()
		ids = []wire.NodeID{id}
		whom = fmt.Sprintf("%s (%x)", k.Name, id[:5])
	}
	params, err := f.params()
	if err != nil {
		return err
	}
	action := "Confirm that no other node signs for " + whom
	question := soleSigner
	resume := activation.Transfer.Resume
	if options.networkStopped {
		action += ", and that the network has stopped"
		question += "\n" + stoppedNetwork
		resume = activation.Transfer.ResumeStoppedNetwork
	}
	return f.transfer(ctx, params, action, func(t activation.Transfer) error {
		if err := ui.Confirm(options.yes, question); err != nil {
			return err
		}
		resumed, err := resume(t, ctx, ids...)
		if err != nil {
			return err
		}
		if resumed == 0 {
			fmt.Fprintln(ui.Stdout, "no identity was waiting for a confirmation; nothing was changed")
		} else {
			fmt.Fprintf(ui.Stdout, "confirmed for %s; %s\n", countIdentities(resumed), listensFirstNote)
		}
		return nil
	})
}
