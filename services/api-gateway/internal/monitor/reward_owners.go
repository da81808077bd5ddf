package monitor

import (
	"context"
	"maps"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/read/state"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/statement"
)

// checkTagKeys refuses a mistyped key, with which all rewards would look as if they had no tag.
func (m *Monitor) checkTagKeys(ctx context.Context, keys []string) error {
	if len(keys) == 0 {
		return nil
	}
	known, err := activation.TagKeys(ctx, m.node.DB)
	if i := slices.IndexFunc(keys, func(key string) bool { return !known[key] }); err == nil && i >= 0 {
		return status.Errorf(codes.NotFound, "no identity of this node has ever had a tag with the key %.80q", keys[i])
	}
	return err
}

// owners returns the identities whose rewards some selectors select. They include those that have left the node,
// because an export must have the rewards that they earned before.
func (m *Monitor) owners(ctx context.Context, selectors []string) (*statement.Owners, error) {
	selection, err := m.selectRewards(ctx, selectors)
	if err != nil {
		return nil, err
	}
	ids := slices.Collect(maps.Keys(selection.Named))
	if len(ids) == 0 || len(selection.Selectors) > 0 {
		everLocal, err := state.LocalIdentities(ctx, m.node.DB)
		if err != nil {
			return nil, err
		}
		ids = append(ids, everLocal...)
	}
	histories, err := activation.TagHistories(ctx, m.node.DB, ids)
	if err != nil {
		return nil, err
	}
	for _, selector := range selection.Selectors { // a mistyped customer must not look like one without rewards
		if err := m.checkTagKeys(ctx, selector.Keys()); err != nil {
			return nil, err
		}
		if !statement.HasEverMatched(selector, ids, histories) {
			return nil, status.Errorf(codes.NotFound, "no identity of this node has ever had the tags %.80q", selector)
		}
	}
	return statement.NewOwners(selection, ids, histories), nil
}

// selectRewards resolves names, ids and patterns. Conditions on tags are kept, because they depend on the time.
func (m *Monitor) selectRewards(ctx context.Context, texts []string) (selection statement.Selection, _ error) {
	if len(texts) == 0 {
		return selection, nil
	}
	snapshot, err := m.RecentComplete(ctx)
	if err != nil {
		return selection, err
	}
	parsed, err := snapshot.parseSelectors(texts)
	if err != nil {
		return selection, err
	}
	selection.Named = make(map[wire.NodeID]bool)
	for _, s := range parsed {
		if s.tags != nil {
			selection.Selectors = append(selection.Selectors, s.tags)
			continue
		}
		positions := snapshot.positionsOf(&s)
		if len(positions) == 0 {
			return selection, s.notFound()
		}
		for _, position := range positions {
			selection.Named[snapshot.rows.steps[position].Node] = true
		}
	}
	return selection, nil
}
