package actions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// maxAdded is how many identities an action adds at most.
const maxAdded = 10_000

var validPrefix = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9_-]{0,39}$`)

// AddIdentities implements ActionService. It stops at the first failure, and keeps the identities that it has added.
func (s *Server) AddIdentities(ctx context.Context, r *pb.AddIdentitiesRequest) (*pb.Action, error) {
	coinbase, err := s.parseCoinbase(r.Coinbase)
	err = cmp.Or(err, s.checkUnits(r.Units), s.checkSchedule(r.Schedule), checkTags(r.Tags),
		s.checkPlacement(ctx, r.Placement))
	if err != nil {
		return nil, err
	}
	names, err := s.namesOf(ctx, r, maxAdded)
	if err != nil {
		return nil, err
	}
	change := &pb.Change{NeedsConfirmation: true, Effects: []string{describeKeys(names, r.Units)}}
	if r.Units > 0 {
		change.Effects = append(change.Effects, fmt.Sprintf("%s will be computed on %s.",
			humanize.IBytes(uint64(len(names))*s.bytesOf(r.Units)), cmp.Or(r.Placement, "any disks with free space")))
	}
	change.Effects = append(change.Effects, "Their rewards go to "+cmp.Or(r.Coinbase, "the node's coinbase")+".")
	action, err := s.applyAsAction(ctx, r, change, s.planAddition(r, names, coinbase))
	if err == nil && !r.DryRun {
		action.Created = names
	}
	return action, err
}

// describeKeys says which identities an action creates. units may be 0.
func describeKeys(names []string, units uint32) string {
	text := english.Plural(len(names), "identity", "")
	if units > 0 {
		text += " of " + english.Plural(int(units), "unit", "")
	}
	text += " will be created, " + names[0]
	if len(names) > 1 {
		text += " to " + names[len(names)-1]
	}
	return text + "."
}

// planAddition returns the plan that adds the identities of a request. Without units they may wait for post-services,
// so the action ends with their keys.
func (s *Server) planAddition(r *pb.AddIdentitiesRequest, names []string, coinbase *wire.Address) plan {
	options := &contract.IdentityOptions{
		Units: r.Units, Coinbase: coinbase, Placement: r.Placement, Schedule: r.Schedule,
	}
	goal := new(contract.ActionGoal)
	p := plan{description: describeAddition(r, names), do: func(ctx context.Context) error {
		for batch := range slices.Chunk(names, contract.MaxAddedIdentities) {
			ids, err := s.add(ctx, batch, options)
			goal.Initialized = append(goal.Initialized, ids...)
			err = cmp.Or(err, s.tagNew(ctx, ids, r.Tags))
			switch failure := statusOf(err); {
			case failure != nil && len(goal.Initialized) == 0:
				return failure.Err()
			case failure != nil:
				return status.Errorf(failure.Code(), "added %d of %s: %s",
					len(goal.Initialized), english.Plural(len(names), "identity", ""), failure.Message())
			}
		}
		return nil
	}}
	if r.Units > 0 {
		p.goal = goal
		p.page = "/work"
	}
	return p
}

// describeAddition returns the audit's text for new identities. Generated names, and very many, are shown as a range.
func describeAddition(r *pb.AddIdentitiesRequest, names []string) string {
	text := "Add identities "
	const maxListed = 100
	if len(r.Names) > 0 && len(names) <= maxListed || len(names) == 1 {
		text += strings.Join(names, ", ")
	} else {
		text += names[0] + " to " + names[len(names)-1]
	}
	if r.Units > 0 {
		text += fmt.Sprintf(", units: %d", r.Units)
	}
	if r.Coinbase != "" {
		text += ", coinbase: " + r.Coinbase
	}
	if r.Schedule != "" {
		text += ", schedule: " + r.Schedule
	}
	if len(r.Tags) > 0 {
		text += fmt.Sprintf(", tags: %.500s", tags.Set(r.Tags))
	}
	if r.Placement != "" {
		text += fmt.Sprintf(", placement: %.512q", r.Placement)
	}
	return text
}

// namesOf returns the names of the key files that a request adds.
func (s *Server) namesOf(ctx context.Context, r *pb.AddIdentitiesRequest, most int) ([]string, error) {
	for _, name := range r.Names {
		if stem, ok := strings.CutSuffix(name, ".key"); !ok || !validPrefix.MatchString(stem) {
			return nil, invalid("name is %.60q, expected up to 40 letters, digits, - and _, followed by .key", name)
		}
	}
	switch count := cmp.Or(len(r.Names), int(r.Count)); {
	case count < 1 || count > most:
		return nil, invalid("count is %d, expected 1 to %d", count, most)
	case len(r.Names) == 0 && !validPrefix.MatchString(r.Prefix):
		return nil, invalid("prefix is %.60q, expected up to 40 letters, digits, - and _", r.Prefix)
	}
	isInUse, err := activation.KeyNames(ctx, s.Node.DB)
	switch {
	case err != nil:
		return nil, node.Failed(err)
	case len(r.Names) > 0:
		return r.Names, checkNewNames(r.Names, isInUse)
	default:
		return nextNames(maps.Keys(isInUse), r.Prefix, r.Count), nil
	}
}

// checkNewNames lets a dry run refuse what activation would.
func checkNewNames(names []string, isInUse map[string]bool) error {
	seen := make(map[string]bool, len(names))
	for _, name := range names {
		switch {
		case isInUse[name]:
			return refused("an identity with the name %s already exists; if its key file is lost, run "+
				`"smeshery identity save-keys", or restore it from a backup`, name)
		case seen[name]:
			return invalid("%s is given twice", name)
		}
		seen[name] = true
	}
	return nil
}

// nextNames returns names of key files after the highest number with the prefix.
func nextNames(existing iter.Seq[string], prefix string, count uint32) (names []string) {
	var last uint64
	for name := range existing {
		if rest, ok := strings.CutPrefix(name, prefix+"-"); ok {
			n, _ := strconv.ParseUint(strings.TrimSuffix(rest, ".key"), 10, 32) // other names count as 0
			last = max(last, n)
		}
	}
	for i := range uint64(count) {
		names = append(names, fmt.Sprintf("%s-%04d.key", prefix, last+i+1))
	}
	return names
}

// add has one activation create keys, and the others load them, so that they can take over. It also returns
// the identities that it has added before a failure.
func (s *Server) add(ctx context.Context, names []string, options *contract.IdentityOptions) ([]wire.NodeID, error) {
	replicas, err := activation.Replicas(ctx, s.Node.DB)
	if err != nil || len(replicas) == 0 {
		return nil, cmp.Or(err, status.Error(codes.Unavailable, node.ErrNoActivation.Error()))
	}
	added, err := request(ctx, s.Node, contract.AddIdentities(replicas[0]), contract.AddIdentitiesRequest{
		Names: names, Create: true, Options: options,
	})
	if err != nil {
		return nil, err
	}
	for _, replica := range replicas[1:] {
		loaded, err := request(ctx, s.Node, contract.AddIdentities(replica),
			contract.AddIdentitiesRequest{Names: names[:len(added.Nodes)]})
		if err := cmp.Or(err, failureOf(&loaded)); err != nil {
			// This is no failure, because the replica may have another directory of keys.
			s.Log.Warn("new keys not loaded by replica", "replica", replica, "first", names[0], telemetry.KeyErr, err)
		}
	}
	return added.Nodes, failureOf(&added)
}

func failureOf(reply *contract.AddIdentitiesReply) error {
	if reply.Failure == "" {
		return nil
	}
	return bus.Errorf(bus.Conflict, "%s", reply.Failure)
}

func (s *Server) checkUnits(units uint32) error {
	p := &s.Node.Network.Post
	outOfRange := units < p.MinNumUnits || units > p.MaxNumUnits
	if units != 0 && outOfRange {
		return invalid("units is %d, expected %d to %d", units, p.MinNumUnits, p.MaxNumUnits)
	}
	return nil
}

// checkPlacement refuses a mistyped name, for which a new identity would wait for ever.
func (s *Server) checkPlacement(ctx context.Context, text string) error {
	if text == "" {
		return nil
	}
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return err
	}
	if err := snapshot.CheckPlacement(text); err != nil {
		return invalid("%v", err)
	}
	return nil
}

func (s *Server) findIdentity(ctx context.Context, text string) (*activation.IdentityStep, error) {
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, err
	}
	return snapshot.Find(text)
}

// nameOf names an identity in the audit, which outlasts the names of files.
func nameOf(i *activation.IdentityStep) string { return fmt.Sprintf("%s (%x)", i.Name, i.Node[:5]) }

// configureAll changes the options of one identity after the other, and stops at the first failure.
func (s *Server) configureAll(
	ctx context.Context, identities []*activation.IdentityStep, change func(int, *contract.IdentityOptions),
) error {
	for i, identity := range identities {
		err := s.configure(ctx, identity.Node, func(o *contract.IdentityOptions) { change(i, o) })
		if failure := statusOf(err); failure != nil {
			return status.Errorf(failure.Code(), "changed %d of %s; %s: %s",
				i, english.Plural(len(identities), "identity", ""), identity.Name, failure.Message())
		}
	}
	return nil
}

// configure changes some options of an identity. It calls every activation, because the holder of the identity's lease
// must learn of them, and the lease may be moving. It succeeds if any activation has stored the options.
func (s *Server) configure(ctx context.Context, id wire.NodeID, change func(*contract.IdentityOptions)) error {
	options, err := activation.OptionsOf(ctx, s.Node.DB, id)
	if err != nil {
		return err
	}
	replicas, err := activation.Replicas(ctx, s.Node.DB)
	if err != nil {
		return err
	}
	change(&options)

	stored := false
	failure := status.Error(codes.Unavailable, "no running activation process has the identity's key")
	for _, replica := range replicas {
		_, err := request(ctx, s.Node, contract.ConfigureIdentity(replica),
			contract.ConfigureIdentityRequest{Node: id, Options: options})
		if err == nil {
			stored = true
		} else if !errors.Is(err, bus.NotFound) { // NotFound only says that this replica lacks the key
			failure = err
		}
	}
	if stored {
		return nil
	}
	return failure
}
