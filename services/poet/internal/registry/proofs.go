package registry

import (
	"context"
	"maps"
	"net/http"
	"slices"
	"sync"

	"github.com/smeshery/smeshery/pkg/poet/rest"
	"github.com/smeshery/smeshery/services/poet/internal/db"
)

// Response is a response whose Body may be only its first piece.
type Response struct {
	rest.Response
	// Size is the length of the whole body.
	Size int64
	// Piece returns the piece that follows so many bytes.
	Piece func(ctx context.Context, start int64) ([]byte, error)
}

// Whole returns a response that has its whole body.
func Whole(r rest.Response) Response { return Response{Response: r, Size: int64(len(r.Body))} }

// proof returns the response with the proof of a round; it has no Size if there is none.
func (r *Registry) proof(ctx context.Context, round uint32) (Response, error) {
	size, err := db.ProofSize(ctx, r.db, round)
	if size == 0 {
		return Response{}, err
	}
	piece := func(ctx context.Context, start int64) ([]byte, error) {
		return r.pieces.get(round, start, func() ([]byte, error) { return db.ProofPiece(ctx, r.db, round, start) })
	}
	first, err := piece(ctx, 0)
	return Response{rest.Response{Status: http.StatusOK, Body: first}, size, piece}, err
}

// maxPieces is the size of the cache. It holds a round of 4 million members.
const maxPieces = 192

// pieces caches the pieces of the newest proofs, which all clients request at the same time. Proofs never change.
type pieces struct {
	// reading is held while a piece is read. So each is read once, and registrations find a connection.
	reading sync.Mutex
	mu      sync.Mutex
	rounds  map[uint32]map[int64][]byte
	count   int
}

func (p *pieces) get(round uint32, start int64, read func() ([]byte, error)) ([]byte, error) {
	if piece := p.cached(round, start); piece != nil {
		return piece, nil
	}
	p.reading.Lock()
	defer p.reading.Unlock()
	if piece := p.cached(round, start); piece != nil {
		return piece, nil
	}
	piece, err := read()
	if err == nil {
		p.add(round, start, piece)
	}
	return piece, err
}

func (p *pieces) cached(round uint32, start int64) []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.rounds[round][start]
}

// add caches a piece. It only makes room by dropping an older round, so that requests for old rounds displace nothing.
func (p *pieces) add(round uint32, start int64, piece []byte) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.count == maxPieces {
		oldest := slices.Min(slices.Collect(maps.Keys(p.rounds)))
		if oldest >= round {
			return
		}
		p.count -= len(p.rounds[oldest])
		delete(p.rounds, oldest)
	}
	if p.rounds[round] == nil {
		p.rounds[round] = make(map[int64][]byte)
	}
	p.rounds[round][start] = piece
	p.count++
}
