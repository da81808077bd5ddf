package engine

import (
	"cmp"
	"context"
	"errors"

	"github.com/smeshery/smeshery/pkg/proposal"
	"github.com/smeshery/smeshery/pkg/proposal/setstream"
	"github.com/smeshery/smeshery/pkg/validation"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/consensus/internal/db"
)

// Store validates and stores a set that was fetched under its hash (spec 06 §5.5). All but its first ATX
// are fetched when a ballot needs the weight. It reads the set twice, so that an invalid one costs no write. An error
// is internal.
func (s *ActiveSets) Store(
	ctx context.Context, peer string, hash wire.Hash32, encoded setstream.Encoded,
) (validation.Result, error) {
	reader, err := setstream.Open(encoded)
	if err == nil {
		err = reader.Check(hash)
	}
	if errors.Is(err, setstream.ErrInvalid) {
		return validation.Result{Action: validation.Reject, Rule: "active_set", Detail: err.Error()}, nil
	}
	if err != nil {
		return validation.Result{}, err
	}
	if result, err := s.checkEpoch(ctx, reader); result.Action != validation.Accept {
		return result, err
	}
	set := db.ActiveSet{ID: hash, Epoch: reader.Epoch, Size: int(reader.Size)}
	if err := s.engine.deps.DB.InsertActiveSet(ctx, set, peer, reader.All); err != nil {
		return validation.Result{}, cmp.Or(reader.Err(), err)
	}
	return validation.Result{Action: validation.Accept}, nil
}

// checkEpoch compares the epoch of a set with the target epoch of its first ATX. A false copy must not be stored, or it
// would take the place of the true one.
func (s *ActiveSets) checkEpoch(ctx context.Context, set *setstream.Reader) (validation.Result, error) {
	for ids := range set.All {
		found, err := s.engine.deps.DB.ATXsByID(ctx, ids[:1])
		if err != nil {
			return validation.Result{}, err
		}
		if len(found) == 0 {
			reason := &proposal.RuleError{Rule: proposal.RuleDependencyMissing, Detail: "the first ATX of the set"}
			return validation.Of(validation.Ignore, reason, missingObjects(wire.HintATX, ids[0])...)
		}
		if err := proposal.CheckSetEpoch(set.Epoch, found[0].TargetEpoch()); err != nil {
			return validation.Of(validation.Ignore, err)
		}
		break // only the first ATX is compared
	}
	if err := set.Err(); err != nil {
		return validation.Result{}, err
	}
	return validation.Result{Action: validation.Accept}, nil
}
