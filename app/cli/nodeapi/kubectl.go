package nodeapi

import (
	"context"
	"errors"

	"github.com/spf13/cobra"
	"google.golang.org/grpc/metadata"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/app/cli/nodeconfig"
	"github.com/smeshery/smeshery/app/cli/terminal"
)

// needsOnlyAPI is the annotation of the commands that "kubectl smeshery" offers.
const needsOnlyAPI = "needs-only-api"

// errNoGateway is not ErrNoNode, because no command may fall back to the files of a pod.
var errNoGateway = errors.New(`the API gateway in the pod is not running; see "kubectl logs"`)

// ClientFor is NewClient for a command that needs only the API. It also adds --data-dir.
func ClientFor(ui *terminal.UI, c *cobra.Command) *Client {
	OfferToKubectl(c)
	return NewClient(ui, c.Flags(), nodeconfig.DataDirFlag(c.Flags()))
}

// OfferToKubectl marks a command that reads and writes no file while a node runs, and returns it.
func OfferToKubectl(c *cobra.Command) *cobra.Command {
	if c.Annotations == nil {
		c.Annotations = make(map[string]string)
	}
	c.Annotations[needsOnlyAPI] = "true"
	return c
}

// IsOfferedToKubectl reports whether OfferToKubectl has marked a command.
func IsOfferedToKubectl(c *cobra.Command) bool { return c.Annotations[needsOnlyAPI] != "" }

// WithKubectlUser returns a context whose calls name a user of Kubernetes for the audit.
func WithKubectlUser(ctx context.Context, user string) context.Context {
	return metadata.AppendToOutgoingContext(ctx, pb.KubectlUserKey, user)
}

// IsKubectl reports whether a command runs in a pod, for "kubectl smeshery".
func IsKubectl(ctx context.Context) bool {
	sent, _ := metadata.FromOutgoingContext(ctx)
	return len(sent.Get(pb.KubectlUserKey)) > 0
}
