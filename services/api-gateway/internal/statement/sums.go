package statement

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/fvbommel/sortorder"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/pkg/address"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
)

// The groups that are no tags.
const (
	byEpoch    = "epoch"
	byIdentity = "identity"
	byCoinbase = "coinbase"
	// tagPrefix marks a tag whose key is one of those.
	tagPrefix = "tag:"
)

const maxGroups = 4

// ErrGroups is returned for groups by which a statement cannot be made.
var ErrGroups = errors.New("expected epoch, identity, coinbase or the key of a tag")

// CheckGroups returns ErrGroups unless Sums accepts the groups.
func CheckGroups(groupBy []string) error {
	if len(groupBy) > maxGroups {
		return fmt.Errorf("%d groups, but at most %d are possible: %w", len(groupBy), maxGroups, ErrGroups)
	}
	for i, group := range groupBy {
		if tags.CheckKey(strings.TrimPrefix(group, tagPrefix)) != nil || slices.Contains(groupBy[:i], group) {
			return fmt.Errorf("cannot group by %.80q: %w, each once", group, ErrGroups)
		}
	}
	return nil
}

// KeysOf returns the keys of the tags among some groups.
func KeysOf(groupBy []string) (keys []string) {
	for _, group := range groupBy {
		if GroupOf(group) == group {
			keys = append(keys, strings.TrimPrefix(group, tagPrefix))
		}
	}
	return keys
}

// GroupOf returns the group for the tag with a key.
func GroupOf(key string) string {
	if key == byEpoch || key == byIdentity || key == byCoinbase {
		return tagPrefix + key
	}
	return key
}

// Sums adds up rewards. If they are grouped by epoch, it holds only the rows of one epoch.
type Sums struct {
	Network  *network.Params
	GroupBy  []string
	Names    map[wire.NodeID]string
	From, To wire.LayerID
	// Coinbase, unless it is nil, leaves out the rewards for other addresses.
	Coinbase *wire.Address
	// Send gets the rows in their order.
	Send func(*pb.Statement) error

	epoch wire.EpochID
	rows  map[rowKey]*row
}

// rowKey has the values of the groups. The identity and the coinbase are not text, because that is slow to make.
type rowKey struct {
	tags     [maxGroups]string
	identity wire.NodeID
	coinbase wire.Address
}

type row struct {
	sums    *pb.StatementRow
	earners map[wire.NodeID]bool
}

// Add counts a reward for the tags of its time.
func (s *Sums) Add(reward *wire.Reward, set tags.Set) error {
	if s.Coinbase != nil && *s.Coinbase != reward.Coinbase {
		return nil
	}
	epoch := s.Network.Epoch(reward.Layer)
	if epoch != s.epoch && slices.Contains(s.GroupBy, byEpoch) {
		if err := s.Flush(); err != nil {
			return err
		}
		s.epoch = epoch
	}
	if s.rows == nil {
		s.rows = make(map[rowKey]*row)
	}
	key := s.keyOf(reward, set)
	r := s.rows[key]
	if r == nil {
		r = s.newRow(&key)
		s.rows[key] = r
	}
	r.earners[reward.SmesherID] = true
	r.sums.Rewards++
	r.sums.Amount += reward.TotalReward
	r.sums.Subsidy += reward.LayerReward
	return nil
}

func (s *Sums) keyOf(reward *wire.Reward, set tags.Set) (key rowKey) {
	for i, group := range s.GroupBy {
		switch group {
		case byEpoch:
		case byIdentity:
			key.identity = reward.SmesherID
		case byCoinbase:
			key.coinbase = reward.Coinbase
		default:
			key.tags[i] = set[strings.TrimPrefix(group, tagPrefix)]
		}
	}
	return key
}

func (s *Sums) newRow(key *rowKey) *row {
	sums := &pb.StatementRow{
		Groups: slices.Clone(key.tags[:len(s.GroupBy)]), FromLayer: uint32(s.From), ToLayer: uint32(s.To),
	}
	for i, group := range s.GroupBy {
		switch group {
		case byEpoch:
			first := uint32(s.epoch) * s.Network.LayersPerEpoch
			sums.Groups[i] = strconv.Itoa(int(s.epoch))
			sums.FromLayer = max(sums.FromLayer, first)
			sums.ToLayer = min(sums.ToLayer, first+s.Network.LayersPerEpoch-1)
		case byIdentity:
			sums.Groups[i] = s.nameOf(key.identity)
		case byCoinbase:
			sums.Groups[i] = address.Text(s.Network.HRP, key.coinbase)
		}
	}
	return &row{sums: sums, earners: make(map[wire.NodeID]bool)}
}

func (s *Sums) nameOf(id wire.NodeID) string {
	if name := s.Names[id]; name != "" {
		return name
	}
	return id.String()
}

// Flush sends the rows that it holds. Call it after the last reward.
func (s *Sums) Flush() error {
	const namesPerPage = 2000
	rows := slices.SortedFunc(maps.Values(s.rows), func(a, b *row) int {
		return cmp.Or(slices.CompareFunc(a.sums.Groups, b.sums.Groups, compareValues),
			cmp.Compare(a.sums.Amount, b.sums.Amount)) // a former and a current identity may have one name
	})
	clear(s.rows)
	for len(rows) > 0 {
		page := new(pb.Statement)
		for names := 0; len(rows) > 0 && names < namesPerPage; rows = rows[1:] {
			page.Rows = append(page.Rows, s.complete(rows[0]))
			names += len(rows[0].earners)
		}
		if err := s.Send(page); err != nil {
			return err
		}
	}
	return nil
}

func (s *Sums) complete(r *row) *pb.StatementRow {
	for id := range r.earners {
		r.sums.Identities = append(r.sums.Identities, s.nameOf(id))
	}
	slices.SortFunc(r.sums.Identities, sortorder.NaturalCompare)
	return r.sums
}

// compareValues puts the rewards without a tag last.
func compareValues(a, b string) int {
	if a == "" || b == "" {
		return cmp.Compare(b, a)
	}
	return sortorder.NaturalCompare(a, b)
}
