package actions

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/dustin/go-humanize/english"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// InitializeData implements ActionService. An identity that has only waited for a post-service so far needs units,
// which make post-workers initialize its data. One that waits for this request may get units. Any other identity keeps
// its size, and gets its missing labels again.
func (s *Server) InitializeData(ctx context.Context, r *pb.InitializeDataRequest) (*pb.Action, error) {
	identity, err := s.findIdentity(ctx, r.Identity)
	if err = cmp.Or(s.checkUnits(r.Units), err); err != nil {
		return nil, err
	}
	description := "Initialize the PoST data of " + nameOf(identity)
	hasNoData := identity.Units == 0 && !identity.Unavailable
	isNew := identity.Remote && hasNoData
	initialize := send(s, contract.RequestData(), contract.DataRequest{Node: identity.Node})
	withUnits := fmt.Sprintf("%s, units: %d", description, r.Units)
	setUnits := func(ctx context.Context) error {
		return s.configure(ctx, identity.Node, func(o *contract.IdentityOptions) { o.Units = r.Units })
	}
	switch {
	case isNew && r.Units == 0:
		return nil, invalid("units is missing: %s has no data on this node yet", identity.Name)
	case isNew:
		return s.runAndRefresh(ctx, withUnits, setUnits)
	case r.Units == 0:
		return s.runAndRefresh(ctx, description, initialize)
	case hasNoData && identity.Step == activation.StepWaitData:
		return s.runAndRefresh(ctx, withUnits, func(ctx context.Context) error {
			if err := setUnits(ctx); err != nil {
				return err
			}
			return initialize(ctx)
		})
	}
	return nil, invalid("units must be empty: change the size of %s with SetUnits", identity.Name)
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
	if r.DryRun {
		duration, err := s.Monitor.DescribeChecking(ctx, idsOf(identities), r.Percent/100)
		return &pb.Action{Description: description + ". " + duration}, err
	}
	check := &contract.PostCheckInput{PerMillion: uint32(math.Round(r.Percent * 1e4))}
	return s.runAndRefresh(ctx, description, func(ctx context.Context) error {
		return s.checkAll(ctx, identities, check)
	})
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
