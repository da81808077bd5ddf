package v1

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"strconv"
	"time"

	pb "github.com/spacemeshos/api/release/go/spacemesh/v1"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/types/known/emptypb"

	eventfeed "github.com/smeshery/smeshery/internal/domain/read/feed"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/live"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

// adminService implements spec 09 §6.5.
type adminService struct {
	pb.UnimplementedAdminServiceServer
	*api
}

// chunkSize is the most bytes of a checkpoint in one message.
const chunkSize = 1024

// minATXs is the least number of ATXs per identity in a checkpoint.
const minATXs = 4

// CheckpointStream writes a checkpoint and sends it.
func (s *adminService) CheckpointStream(
	in *pb.CheckpointStreamRequest, stream grpc.ServerStreamingServer[pb.CheckpointStreamResponse],
) error {
	layer := wire.LayerID(in.GetSnapshotLayer())
	atxs := max(minATXs, in.GetNumAtxs())
	var sendErr error // a client that leaves is no failure of the checkpoint
	err := s.checkpoint(stream.Context(), layer, atxs, func(file io.Reader) error {
		buffer := bytes.NewBuffer(make([]byte, 0, 2*chunkSize))
		for sendErr == nil {
			buffer.Reset()
			n, err := buffer.ReadFrom(io.LimitReader(file, chunkSize))
			if n == 0 || err != nil {
				return err
			}
			sendErr = stream.Send(&pb.CheckpointStreamResponse{Data: buffer.Bytes()})
		}
		return nil
	})
	if err != nil {
		return internal("failed to create checkpoint: " + err.Error())
	}
	return sendErr
}

// recoverDelay is the time to send the response before the process ends.
const recoverDelay = time.Second

// Recover ends the process; the next start recovers as configured. The fields of the
// request are ignored.
func (s *adminService) Recover(ctx context.Context, _ *pb.RecoverRequest) (*emptypb.Empty, error) {
	if s.Stop == nil {
		return nil, status.Error(codes.FailedPrecondition,
			"this process cannot be stopped through the API: restart the node with recovery configured")
	}
	return &emptypb.Empty{}, s.auditedChange(ctx, "Stop the process for a recovery", func(context.Context) error {
		time.AfterFunc(recoverDelay, s.Stop)
		return nil
	})
}

// PeerInfoStream lists the connected peers.
func (s *adminService) PeerInfoStream(_ *emptypb.Empty, stream grpc.ServerStreamingServer[pb.PeerInfo]) error {
	peers, err := s.Network.ConnectedPeers(stream.Context())
	if err != nil {
		return node.Failed(err)
	}
	return each(peers, stream.Send)
}

// Metadata of a replayed stream of events (see the package's documentation).
const (
	// FromSequence is a key of the request: the first sequence to send.
	FromSequence = "smeshery-from-sequence"
	// LastSequence is a key of the response's header.
	LastSequence = "smeshery-last-sequence"
	// Generation is a key of the response's header. Clients may send it back, but its value never changes: the sequence
	// alone shows whether events were lost.
	Generation = "smeshery-generation"
	// SequenceField is the number of the field that carries an event's sequence.
	SequenceField = 1000
)

// EventsStream sends the last user events, and then new ones.
func (s *adminService) EventsStream(_ *pb.EventStreamRequest, stream grpc.ServerStreamingServer[pb.Event]) error {
	if from, ok, err := fromSequence(stream.Context()); err != nil {
		return err
	} else if ok {
		return s.replay(from, stream)
	}
	ring, sub := s.Live.SubscribeUsers()
	send := func(u live.User) error { return stream.Send(u.Event) }
	past := func() error { return each(ring, send) }
	return feed[live.User]{Subscription: sub, sendHeader: true, sendPast: past}.follow(stream, send)
}

// fromSequence returns the sequence in the request's metadata; false if there is none.
func fromSequence(ctx context.Context) (uint64, bool, error) {
	values := metadata.ValueFromIncomingContext(ctx, FromSequence)
	if len(values) == 0 {
		return 0, false, nil
	}
	value := values[len(values)-1]
	from, err := strconv.ParseUint(value, 10, 64)
	if err != nil {
		const expected = "expected the sequence number of an event, or 0"
		return 0, false, invalid(fmt.Sprintf("%s is %.40q; %s", FromSequence, value, expected))
	}
	return from, true, nil
}

// replay follows the feed of events at the client's pace. Unread events stay in the feed, so there is no buffer that
// could overflow.
func (s *adminService) replay(from uint64, stream grpc.ServerStreamingServer[pb.Event]) error {
	ctx := stream.Context()
	last, err := eventfeed.Last(ctx, s.Node.DB)
	if err != nil {
		return status.Error(codes.Unavailable, err.Error())
	}
	header := metadata.Pairs(LastSequence, strconv.FormatUint(last, 10), Generation, "1")
	if err := stream.SendHeader(header); err != nil {
		return err
	}
	translate := UserEvents(s.Node.DB)
	err = s.Live.Follow(ctx, from, func(entry eventfeed.Entry) error {
		event, body, err := live.Decode(entry)
		if err != nil || body == nil {
			return nil //nolint:nilerr // unknown events are skipped
		}
		userEvents, err := translate(ctx, event, body)
		if err != nil {
			return node.Failed(err)
		}
		return each(userEvents, func(e *pb.Event) error { return stream.Send(withSequence(e, entry.Seq)) })
	})
	if errors.Is(err, eventfeed.ErrPositionLost) {
		return status.Errorf(codes.OutOfRange, "%v; begin again with sequence 0", err)
	}
	return node.Failed(err)
}

// withSequence adds the sequence to an event, in a field that ordinary clients skip.
func withSequence(e *pb.Event, sequence uint64) *pb.Event {
	raw := protowire.AppendTag(nil, SequenceField, protowire.VarintType)
	e.ProtoReflect().SetUnknown(protowire.AppendVarint(raw, sequence))
	return e
}
