package identity

import (
	"context"
	"maps"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/tags"
	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
	"github.com/smeshery/smeshery/services/operator/internal/node"
)

// canTag reports whether a row has the tags that came with the identity's records.
func canTag(row *node.Identity) bool { return row.Loaded && !row.Signing.Retired() }

func tagsOf(row *node.Identity) tags.Set {
	set, _ := tags.Parse(row.Tags) // only the empty text fails, which has none
	return set
}

// adoptTags gives a new resource the tags that the node has for its key, as after a restore or a move. Otherwise the
// missing labels would remove these tags. Labels that the resource has go first. It reports whether it has done so.
func (r *reconciler) adoptTags(ctx context.Context, i *api.Identity, row *node.Identity) (adopted bool, _ error) {
	if i.Status.TagsAdopted || !canTag(row) {
		return i.Status.TagsAdopted, nil
	}
	labels := make(map[string]string)
	maps.Copy(labels, tagsOf(row))
	maps.Copy(labels, i.Labels)
	if len(labels) == len(i.Labels) {
		return true, nil
	}
	old := i.DeepCopy()
	i.Labels = labels
	return true, r.Patch(ctx, i, client.MergeFromWithOptions(old, client.MergeFromWithOptimisticLock{}))
}

// tagChanges returns what turns the tags on the node into the labels of a resource.
func tagChanges(labels map[string]string, onNode tags.Set) tags.Set {
	changes := make(tags.Set)
	for key := range onNode {
		changes[key] = ""
	}
	maps.Copy(changes, labels)
	maps.DeleteFunc(changes, func(key, value string) bool {
		return onNode[key] == value || strings.HasPrefix(key, tags.ReservedPrefix)
	})
	return changes
}

// syncTags makes the labels of a resource the tags of its identity.
func syncTags(ctx context.Context, i *api.Identity, s *node.Snapshot) error {
	row := s.Identities[i.Status.ID]
	changes := tagChanges(i.Labels, tagsOf(&row))
	if len(changes) == 0 || !i.Status.TagsAdopted || !canTag(&row) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, actionTimeout)
	defer cancel()
	_, err := s.Actions.SetTags(ctx, &pb.SetTagsRequest{Identities: []string{i.Status.ID}, Tags: changes})
	return actionProblem(err)
}
