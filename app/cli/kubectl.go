package cli

import (
	"context"
	"errors"
	"io"
	"os"
	"slices"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"golang.org/x/term"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/nodeapi"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

// podDataDir is the data directory in the pods of the Helm chart. Tests replace it.
var podDataDir = "/data/node"

// localFlags name files or other servers. In a pod they would give a user the credentials of that pod.
var localFlags = []string{"data-dir", "network", "config", "api", "ca-cert", "cert", "key", "total", "database"}

var errNotInKubectl = errors.New(
	"not available through kubectl, which can only reach the node's API; run it with smeshery directly")

const kubectlText = `Runs a smeshery command against a node in Kubernetes. Select the node with the kubectl
flags --namespace (-n), --context and --kubeconfig. Add --release if the namespace has several nodes.`

// isKubectl reports whether the arguments are "kubectl USER COMMAND...", which the plugin kubectl-smeshery runs in a
// pod. The chart's admission policy relies on this form (docs/design/kubernetes.md).
func isKubectl(args []string) bool { return len(args) >= 2 && args[0] == "kubectl" }

// executeForKubectl runs a command with only those commands and flags that need nothing but the node's API.
func executeForKubectl(ctx context.Context, root *cobra.Command, user string, args []string) (*cobra.Command, error) {
	root.Annotations[cobra.CommandDisplayNameAnnotation] = "kubectl smeshery"
	root.Long = kubectlText
	confine(root)
	return executeChecked(nodeapi.WithKubectlUser(ctx, user), root, args)
}

// confine replaces the subcommands that kubectl does not offer, and locks the local flags of the others.
func confine(parent *cobra.Command) {
	for _, c := range slices.Clone(parent.Commands()) {
		confine(c)
		hasOffers := command.IsParent(c) && c.HasAvailableSubCommands()
		onlyPrints := c.Name() == "help" || c.Name() == "version"
		if hasOffers || onlyPrints || nodeapi.IsOfferedToKubectl(c) {
			c.Flags().VisitAll(lockIfLocal)
			continue
		}
		parent.RemoveCommand(c)
		parent.AddCommand(&cobra.Command{
			Use: c.Name(), Short: errNotInKubectl.Error(), Hidden: true, DisableFlagParsing: true,
			RunE: func(*cobra.Command, []string) error { return errNotInKubectl },
		})
	}
}

func lockIfLocal(flag *pflag.Flag) {
	if flag.Name == "data-dir" {
		_ = flag.Value.Set(podDataDir) // it accepts any text
	}
	if slices.Contains(localFlags, flag.Name) {
		flag.Value = lockedValue{flag.Value}
		flag.Hidden = true
	}
}

type lockedValue struct{ pflag.Value }

// Set implements pflag.Value.
func (lockedValue) Set(string) error { return errNotInKubectl }

// cancelOnDisconnect calls cancel when the plugin has ended. Without a terminal, Kubernetes sends no signal then, and
// a command with --watch would stay in the pod for ever. It only closes the standard input.
func cancelOnDisconnect(cancel func()) {
	if term.IsTerminal(int(os.Stdin.Fd())) {
		return
	}
	new(actor.Group).Spawn(func() {
		_, _ = io.Copy(io.Discard, os.Stdin) // an error is a disconnect too
		cancel()
	})
}
