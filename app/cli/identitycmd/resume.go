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
const soleSigner = `Confirm that no other node signs with these keys, and that none ever will: no original of this
node, no copy, no backup that may be started, and no go-spacemesh node. If that is wrong, two
nodes sign for one slot, and the network cancels the identities for ever.`

// stoppedNetwork is asked where the evidence that a node waits for cannot exist.
const stoppedNetwork = `Also confirm that the whole network has stopped, has no identities of other nodes, or has pruned
an epoch that this node needs, and that this node's peers have the last ATXs of its identities.
If this node is only cut off from the network, it may sign a second ATX for an epoch, and the
network then cancels the identities for ever.`

const listensFirstNote = "signing begins when the node has been synced for two layers without a sign of another node"

func (f *identityFlags) yesFlag() *bool {
	return f.set.Bool("yes", false, "confirm that no other node signs with the keys, or ever will")
}

func identityResume(ui *terminal.UI) *cobra.Command {
	f := newIdentityFlags("resume IDENTITY | --all [flags]", "confirm that no other node signs, so that this node does",
		`An identity halts if another node may be signing for it: the network has a signature that this
node did not make, or the node is a copy. Stop every other node with the key, and this
node, then run this command.
It also brings back a retired identity whose last node is lost with its records.

The identity first listens for two layers, and halts again at a sign of another node. It signs
for no earlier layer. Listening needs a peer that has recent ballots of other nodes. If the
whole network has stopped, add --network-stopped. See docs/concepts/signing.md.`).withDatabase()
	yes := f.yesFlag()
	all := f.set.Bool("all", false, "resume all identities that are halted")
	stopped := f.set.Bool("network-stopped", false,
		"confirm that no other node votes; with --all, also resume the identities that are listening")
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
