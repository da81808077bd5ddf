package actions

import (
	"cmp"
	"context"
	"fmt"
	"math"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
)

// InitializeData implements ActionService. An identity that has only waited for a post-service so far needs units,
// which make post-workers initialize its data. Any other identity keeps its size, and gets its missing labels again.
func (s *Server) InitializeData(ctx context.Context, r *pb.InitializeDataRequest) (*pb.Action, error) {
	identity, err := s.findIdentity(ctx, r.Identity)
	if err = cmp.Or(s.checkUnits(r.Units), err); err != nil {
		return nil, err
	}
	description := "Initialize the PoST data of " + nameOf(identity)
	isNew := identity.Remote && identity.Units == 0 && !identity.Unavailable
	switch {
	case isNew && r.Units == 0:
		return nil, invalid("units is missing: %s has no data on this node so far", identity.Name)
	case isNew:
		withUnits := fmt.Sprintf("%s, units: %d", description, r.Units)
		return s.runAndRefresh(ctx, withUnits, func(ctx context.Context) error {
			return s.configure(ctx, identity.Node, func(o *contract.IdentityOptions) { o.Units = r.Units })
		})
	case r.Units != 0:
		return nil, invalid("units must be empty: the size of %s is changed with SetUnits", identity.Name)
	}
	return s.requestData(ctx, description, contract.DataRequest{Node: identity.Node})
}

// CheckData implements ActionService.
func (s *Server) CheckData(ctx context.Context, r *pb.CheckDataRequest) (*pb.Action, error) {
	if !(r.Percent >= 0.0001 && r.Percent <= 100) { // also NaN
		return nil, invalid("percent is %v, expected 0.0001 to 100", r.Percent)
	}
	identity, err := s.findIdentity(ctx, r.Identity)
	if err != nil {
		return nil, err
	}
	check := &contract.PostCheckInput{PerMillion: uint32(math.Round(r.Percent * 1e4))}
	return s.requestData(ctx, fmt.Sprintf("Check %v%% of the PoST data of %s", r.Percent, nameOf(identity)),
		contract.DataRequest{Node: identity.Node, Check: check})
}

func (s *Server) requestData(ctx context.Context, description string, r contract.DataRequest) (*pb.Action, error) {
	return s.runAndRefresh(ctx, description, func(ctx context.Context) error {
		_, err := request(ctx, s.Node, contract.RequestData(), r)
		return err
	})
}
