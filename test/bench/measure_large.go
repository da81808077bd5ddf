package bench

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/smeshery/smeshery/internal/domain/read/consensus"
	"github.com/smeshery/smeshery/pkg/wire"
)

// measureDocument publishes the newest document that the node lacks.
func (s *session) measureDocument(ctx context.Context) (string, error) {
	const received = "bootstrap document received"
	if _, err := s.awaitLayers(ctx, s.params.Clock().LayerAt(s.following)+1, 1); err != nil { // it has polled by then
		return "", err
	}
	h := s.run.history
	epoch := h.Current() + 1
	for ; ; epoch-- {
		if count, _ := h.ATXIDs(epoch); count == 0 {
			return "", errors.New("the node has all documents from earlier runs; generate a new history")
		}
		if lacks, _ := s.documents.status(epoch); lacks {
			break
		}
	}
	before := s.consensus.logged(received)
	s.documents.publish(epoch)
	err := s.await(ctx, "the document", func() (bool, error) { return s.consensus.logged(received) > before, nil })
	_, began := s.documents.status(epoch)
	count, _ := h.ATXIDs(epoch)
	return fmt.Sprintf("%s for %s", durationText(time.Since(began)), bytesText(float64(count)*documentBytes)), err
}

// measureSet has the light identities of a layer name a new active set, and waits until one of their ballots is stored.
func (s *session) measureSet(ctx context.Context) (string, error) {
	s.player.foreign.Store(true)
	var l layer
	err := s.await(ctx, "a layer", func() (bool, error) {
		layers := s.player.played()
		at := slices.IndexFunc(layers, func(l layer) bool { return !wire.IsZero(l.ballot) })
		if at >= 0 {
			l = layers[at]
		}
		return at >= 0, nil
	})
	if err != nil {
		return "", err
	}
	err = s.await(ctx, "a ballot with the set", func() (bool, error) {
		stored, err := consensus.LayerBallots(ctx, s.run.db, l.id, wire.MaxLayerBallots)
		return slices.Contains(stored, l.ballot), err
	})
	if err != nil {
		return "", err
	}
	took := time.Since(l.published)
	layers, err := s.awaitLayers(ctx, l.id, 1)
	_, downloads := s.peer.requests(l.set.Hash)
	return fmt.Sprintf("%s for %s; downloads: %d; %d of 1 layers missed", durationText(took),
		bytesText(float64(l.set.Size())), downloads, missed(layers)), err
}
