package bus

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
)

// piecesHeader has the subjects of the pieces of a stream message above MaxInline, in order. Each ends in the hash
// of its piece.
const piecesHeader = "Smeshery-Pieces"

// streamOf returns the name of the stream that stores a subject.
func streamOf(subject string) string {
	for _, s := range contract.Streams(1) {
		if strings.HasPrefix(subject, strings.TrimSuffix(s.Subjects[0], ">")) {
			return s.Name
		}
	}
	return ""
}

// storePieces moves a large body to contract.PiecesStream. The message outlives its sender, so that it cannot
// be offered.
func (c *Conn) storePieces(ctx context.Context, m *nats.Msg) error {
	if len(m.Data) <= MaxInline {
		return nil
	}
	if err := checkSize(int64(len(m.Data))); err != nil {
		return err
	}
	for piece := range slices.Chunk(m.Data, pieceSize) {
		subject := contract.StoredPiece(streamOf(m.Subject), c.account.Service, hashText(piece))
		ack, err := c.js.PublishAsync(subject, piece)
		if err == nil {
			err = await(ctx, ack)
		}
		if err != nil {
			return fmt.Errorf("store a piece: %w", err)
		}
		m.Header.Add(piecesHeader, subject)
	}
	m.Data = nil
	return nil
}

// storedBody returns the body of a stream message. The error wraps ErrPoison if it is lost.
func (c *Conn) storedBody(ctx context.Context, m jetstream.Msg) ([]byte, error) {
	subjects := m.Headers().Values(piecesHeader)
	if len(subjects) == 0 {
		return m.Data(), nil
	}
	var body []byte
	for _, subject := range subjects {
		piece, err := c.storedPiece(ctx, subject)
		if err != nil {
			return nil, fmt.Errorf("read piece %.150q: %w", subject, err)
		}
		if body = append(body, piece...); len(body) > MaxMessage {
			return nil, fmt.Errorf("%w: %w", ErrPoison, TooLarge)
		}
	}
	return body, nil
}

// storedPiece asks several times, because any replica of the stream replies, also one that is behind.
func (c *Conn) storedPiece(ctx context.Context, subject string) ([]byte, error) {
	const attempts = 4
	request := contract.ReadStoredPiece(subject)
	if err := c.account.Publishes(request); err != nil || strings.ContainsAny(subject, " \t*>") {
		return nil, errors.Join(ErrPoison, err)
	}
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	for range attempts {
		reply, err := c.nc.RequestWithContext(ctx, request, nil)
		if err != nil {
			return nil, err
		}
		// The subject ends with the hash of the piece, so any other reply means that this replica lacks it.
		if strings.HasSuffix(subject, "."+hashText(reply.Data)) {
			return reply.Data, nil
		}
		if err := actor.Sleep(ctx, followRetry); err != nil {
			return nil, err
		}
	}
	return nil, fmt.Errorf("%w: the piece is no longer stored", ErrPoison)
}
