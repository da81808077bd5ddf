package actions

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/pkg/wire"
)

// SetTags implements ActionService.
func (s *Server) SetTags(ctx context.Context, r *pb.SetTagsRequest) (*pb.Action, error) {
	changes := tags.Set(r.Tags)
	if len(changes) == 0 {
		return nil, invalid("tags is empty")
	}
	if err := checkTags(changes); err != nil {
		return nil, err
	}
	// Scripts and the Kubernetes operator tag one identity after the other. Reading the farm for each of these calls
	// would take quadratic time.
	snapshot := s.Monitor.Current(ctx)
	if !snapshot.HasAll(r.Identities) {
		var err error
		if snapshot, err = s.Monitor.Complete(ctx); err != nil {
			return nil, err
		}
	}
	identities, err := snapshot.FindAll(r.Identities)
	if err != nil {
		return nil, err
	}
	for _, identity := range identities {
		if count := len(tags.Set(snapshot.Identity(identity.Node).Tags).With(changes)); count > tags.Max {
			return nil, invalid("%s would have %d tags, expected at most %d", identity.Name, count, tags.Max)
		}
	}
	description := fmt.Sprintf("Tag %s with %.500s", describeSelection(identities, r.Identities), changes)
	if len(tags.Set{}.With(changes)) == 0 {
		description = fmt.Sprintf("Remove the tags %.500s from %s",
			strings.Join(slices.Sorted(maps.Keys(changes)), ", "), describeSelection(identities, r.Identities))
	}
	return s.runAudited(ctx, description,
		send(s, contract.SetTags(), contract.SetTagsRequest{Nodes: idsOf(identities), Tags: changes}))
}

func checkTags(set tags.Set) error {
	if err := set.Check(); err != nil {
		return invalid("%v", err)
	}
	return nil
}

// tagNew gives identities that were just created their tags, if there are any.
func (s *Server) tagNew(ctx context.Context, ids []wire.NodeID, set tags.Set) error {
	if len(ids) == 0 || len(set) == 0 {
		return nil
	}
	return send(s, contract.SetTags(), contract.SetTagsRequest{Nodes: ids, Tags: set})(ctx)
}
