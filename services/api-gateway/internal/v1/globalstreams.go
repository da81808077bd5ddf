package v1

import (
	"context"
	"slices"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"google.golang.org/grpc"

	"github.com/smeshery/smeshery/internal/contract/events"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/live"
)

// AccountDataStream sends changes of an account, and its rewards.
func (s *globalService) AccountDataStream(
	in *pb.AccountDataStreamRequest, stream grpc.ServerStreamingServer[pb.AccountDataStreamResponse],
) error {
	account, flags, err := s.dataFilter(in.GetFilter(),
		"in.Filter.AccountId.Address", "`Filter.AccountDataFlags` must set at least one bitfield")
	if err != nil {
		return err
	}
	// State hashes belong to no account, so their flag is ignored.
	sub := s.Live.Subscribe(live.BufferV1, accountMatch(account), kindsOf(flags&^flagHash)...)
	send := func(d *pb.AccountData) error { return stream.Send(&pb.AccountDataStreamResponse{Datum: d}) }
	return feed[live.Event]{Subscription: sub, sendHeader: true}.follow(stream, func(e live.Event) error {
		if paid, ok := e.(live.Rewards); ok {
			return each(paid.Rewards, func(r wire.Reward) error {
				if r.Coinbase != account {
					return nil
				}
				return send(&pb.AccountData{Datum: &pb.AccountData_Reward{Reward: s.reward(new(r))}})
			})
		}
		now, err := s.accountsNow(stream.Context(), []wire.Address{account})
		if err != nil {
			return err
		}
		return send(&pb.AccountData{Datum: &pb.AccountData_AccountWrapper{AccountWrapper: now[0]}})
	})
}

func kindsOf(flags uint32) []live.Kind {
	var of []live.Kind
	if flags&flagReward != 0 {
		of = append(of, live.KindRewards)
	}
	if flags&flagAccount != 0 {
		of = append(of, live.KindAccounts)
	}
	if flags&flagHash != 0 {
		of = append(of, live.KindLayers)
	}
	return of
}

// accountMatch selects the events of an account.
func accountMatch(account wire.Address) func(live.Event) bool {
	return func(e live.Event) bool {
		switch e := e.(type) {
		case live.Rewards:
			return slices.ContainsFunc(e.Rewards, func(r wire.Reward) bool { return r.Coinbase == account })
		case live.Accounts:
			return slices.Contains(e.Addresses, account)
		}
		return false
	}
}

// GlobalStateStream sends rewards, accounts and state hashes.
func (s *globalService) GlobalStateStream(
	in *pb.GlobalStateStreamRequest, stream grpc.ServerStreamingServer[pb.GlobalStateStreamResponse],
) error {
	flags := in.GetGlobalStateDataFlags()
	if flags == 0 {
		return invalid("`GlobalStateDataFlags` must set at least one bitfield")
	}
	applied := func(e live.Event) bool {
		l, ok := e.(live.Layer)
		return !ok || l.Status == events.LayerApplied
	}
	sub := s.Live.Subscribe(live.BufferV1, applied, kindsOf(flags)...)
	return feed[live.Event]{Subscription: sub}.follow(stream, func(e live.Event) error {
		return s.globalData(stream.Context(), e, func(d *pb.GlobalStateData) error {
			return stream.Send(&pb.GlobalStateStreamResponse{Datum: d})
		})
	})
}

// accountChunk is how many accounts are read at a time.
const accountChunk = 500

// globalData sends the messages for an event: its rewards, the state hash of its layer, or the current state of its
// accounts.
func (s *globalService) globalData(ctx context.Context, e live.Event, send func(*pb.GlobalStateData) error) error {
	switch e := e.(type) {
	case live.Rewards:
		return each(e.Rewards, func(r wire.Reward) error {
			return send(&pb.GlobalStateData{Datum: &pb.GlobalStateData_Reward{Reward: s.reward(&r)}})
		})
	case live.Layer:
		hash, err := s.stateHash(ctx, e.Layer)
		if err != nil {
			return err
		}
		return send(&pb.GlobalStateData{Datum: &pb.GlobalStateData_GlobalState{GlobalState: hash}})
	case live.Accounts:
		for chunk := range slices.Chunk(e.Addresses, accountChunk) {
			now, err := s.accountsNow(ctx, chunk)
			if err != nil {
				return err
			}
			for _, account := range now {
				if err := send(&pb.GlobalStateData{
					Datum: &pb.GlobalStateData_AccountWrapper{AccountWrapper: account},
				}); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
