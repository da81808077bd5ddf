package actions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/store"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// InitializeData implements ActionService. An identity that has only waited for a post-service so far needs units,
// which make post-workers initialize its data. One that waits for this request may get units. Any other identity keeps
// its size, and gets its missing labels again.
func (s *Server) InitializeData(ctx context.Context, r *pb.InitializeDataRequest) (*pb.Action, error) {
	identity, err := s.findIdentity(ctx, r.Identity)
	if err = cmp.Or(s.checkUnits(r.Units), err); err != nil {
		return nil, err
	}
	hasNoData := identity.Units == 0 && !identity.Unavailable
	isNew := identity.Remote && hasNoData
	takesUnits := isNew || hasNoData && identity.Step == activation.StepWaitData
	switch {
	case isNew && r.Units == 0:
		return nil, invalid("units is missing: %s has no data on this node yet", identity.Name)
	case r.Units != 0 && !takesUnits:
		return nil, invalid("units must be empty: change the size of %s with SetUnits", identity.Name)
	}
	change, bytes, err := s.previewInitialization(ctx, identity.Node, r.Units)
	if err != nil {
		return nil, node.Failed(err)
	}
	description := "Initialize the PoST data of " + nameOf(identity)
	if r.Units != 0 {
		description += fmt.Sprintf(", units: %d", r.Units)
	}
	initialize := func(ctx context.Context) error { return s.initialize(ctx, identity.Node, r.Units, isNew) }
	return s.applyAsAction(ctx, r, change, plan{
		description: description, terms: bytes, do: initialize,
		goal: &contract.ActionGoal{Initialized: []wire.NodeID{identity.Node}}, page: pageOfIdentities(identity),
	})
}

// initialize sets the units unless they are 0. For an identity that has waited for a post-service, that is all.
func (s *Server) initialize(ctx context.Context, id wire.NodeID, units uint32, isNew bool) error {
	if units != 0 {
		err := s.configure(ctx, id, func(o *contract.IdentityOptions) { o.Units = units })
		if err != nil || isNew {
			return err
		}
	}
	return send(s, contract.RequestData(), contract.DataRequest{Node: id})(ctx)
}

// previewInitialization also returns the bytes that are missing, or 0 if a task is adding to them already.
func (s *Server) previewInitialization(
	ctx context.Context, id wire.NodeID, units uint32,
) (_ *pb.Change, missing uint64, _ error) {
	var found *evidence
	err := s.Node.Snapshot(ctx, func(q store.Querier) (err error) {
		found, err = s.readPlans(ctx, q, []wire.NodeID{id})
		return err
	})
	if err != nil {
		return nil, 0, err
	}
	data := found.plans[id]
	size := s.bytesOf(cmp.Or(units, data.Units, data.Observed.Options.Units, data.Observed.DefaultUnits))
	isAway := data.Disk != "" && (!data.Home.Available() || !data.Home.IsServedAt(found.farm.Now))
	change := new(pb.Change)
	var effect string
	switch missing = size; {
	case data.Observed.Complete:
		effect = "The node knows of no missing labels."
	case isAway:
		change.NeedsConfirmation = true
		effect = fmt.Sprintf("Its disk %s is unavailable, so all %s will be computed again on another disk, which can "+
			"take days. If that disk is only unmounted, or its worker is stopped, bring it back instead.",
			data.Place, humanize.IBytes(size))
	case data.Used != nil:
		missing -= min(size, data.Used.Bytes)
		effect = fmt.Sprintf("%s of %s will be computed in %s. The other labels are kept.",
			humanize.IBytes(missing), humanize.IBytes(size), data.Dir)
	case size > 0:
		effect = fmt.Sprintf("No disk has labels of this identity, so all %s will be computed.", humanize.IBytes(size))
	default:
		effect = "No disk has labels of this identity, so all of them will be computed."
	}
	change.Effects = []string{effect}
	if data.OpenInit().Running {
		missing = 0
	}
	return change, missing, nil
}

// CheckData implements ActionService.
func (s *Server) CheckData(ctx context.Context, r *pb.CheckDataRequest) (*pb.Action, error) {
	if !(r.Percent >= 0.0001 && r.Percent <= 100) { // also NaN
		return nil, invalid("percent is %v, expected 0.0001 to 100", r.Percent)
	}
	identities, selection, err := s.identitiesToCheck(ctx, r)
	if err != nil {
		return nil, err
	}
	description := fmt.Sprintf("Check %v%% of the PoST data of %s", r.Percent, selection)
	change := new(pb.Change)
	if r.DryRun {
		duration, err := s.Monitor.DescribeChecking(ctx, idsOf(identities), r.Percent/100)
		if err != nil {
			return nil, err
		}
		change.Effects = []string{description + ". " + duration}
	}
	check := &contract.PostCheckInput{PerMillion: uint32(math.Round(r.Percent * 1e4))}
	action, err := s.applyAsAction(ctx, r, change, plan{
		description: description, do: func(ctx context.Context) error { return s.checkAll(ctx, identities, check) },
		goal: &contract.ActionGoal{Checked: idsOf(identities)}, page: pageOfIdentities(identities...),
	})
	if err == nil && r.DryRun {
		action.Description = change.Effects[0]
	}
	return action, err
}

// identitiesToCheck returns the identities of a request, and their name for the audit.
func (s *Server) identitiesToCheck(
	ctx context.Context, r *pb.CheckDataRequest,
) (_ []*activation.IdentityStep, selection string, _ error) {
	snapshot, err := s.Monitor.Complete(ctx)
	if err != nil {
		return nil, "", err
	}
	if r.Disk == "" {
		identities, err := snapshot.FindAll([]string{r.Identity})
		if err != nil {
			return nil, "", err
		}
		return identities, describeSelection(identities, []string{r.Identity}), nil
	}
	if r.Identity != "" {
		return nil, "", invalid("both identity and disk are set, expected one of them")
	}
	disks, err := snapshot.FindDisks(r.Disk)
	identities := snapshot.IdentitiesOn(disks)
	if err == nil && len(identities) == 0 {
		err = refused("no identity has its data on %.512q", r.Disk)
	}
	return identities, fmt.Sprintf("%s on %.512q", english.Plural(len(identities), "identity", ""), r.Disk), err
}

// checkAll requests each check that the node accepts. An identity whose data is incomplete does not stop the others.
func (s *Server) checkAll(
	ctx context.Context, identities []*activation.IdentityStep, check *contract.PostCheckInput,
) error {
	var firstRefusal string
	accepted := 0
	for _, identity := range identities {
		_, err := request(ctx, s.Node, contract.RequestData(), contract.DataRequest{Node: identity.Node, Check: check})
		switch {
		case err == nil:
			accepted++
		case len(identities) == 1 || !errors.Is(err, bus.Conflict):
			return err
		default:
			firstRefusal = cmp.Or(firstRefusal, identity.Name+": "+statusOf(err).Message())
		}
	}
	if firstRefusal != "" {
		return refused("checking %d of %s; %s", accepted, english.Plural(len(identities), "identity", ""), firstRefusal)
	}
	return nil
}
