package bus

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"io"
	"regexp"
	"strconv"

	"github.com/nats-io/nats.go"

	"github.com/smeshery/smeshery/internal/contract"
)

const (
	// maxPayload is the default max_payload of NATS.
	maxPayload = 1 << 20
	// MaxInline is the size of the largest body that travels in one NATS message, beside its headers.
	MaxInline = maxPayload - 4<<10
	// pieceSize is the size of the pieces of a larger message.
	pieceSize = 512 << 10
	// rangeHeader has the offset and the length of a piece.
	rangeHeader = "Smeshery-Range"
)

// Content is what a service offers to another, such as a bytes.Reader.
type Content interface {
	io.ReaderAt
	Size() int64
}

// reference names offered content. Its secret is in the subject of the pieces, and only its hash in the subject of the
// requests for them.
type reference struct {
	holder, reader, secret string
	size                   int64
}

var referencePattern = regexp.MustCompile(`^([a-z-]{1,32}) ([A-Z2-7]{26}) ([0-9]{1,18})$`)

func (r reference) String() string { return fmt.Sprintf("%s %s %d", r.holder, r.secret, r.size) }

func (r reference) pieces() string { return contract.PieceSubject(r.reader, r.holder, r.secret) }

func (r reference) requests() string {
	return contract.PieceSubject(r.holder, r.reader, hashText([]byte(r.secret)))
}

func hashText(b []byte) string {
	hash := sha256.Sum256(b)
	return hex.EncodeToString(hash[:])
}

// Offer lets one service read content with Open, until withdraw is called. It returns the reference for Open.
func (c *Conn) Offer(reader string, content Content) (_ string, withdraw func(), _ error) {
	return c.offer(reader, content, func() {})
}

// offer makes content readable for a service until withdraw is called, and returns its reference. It calls sent
// whenever it has sent the last piece.
func (c *Conn) offer(reader string, content Content, sent func()) (_ string, withdraw func(), _ error) {
	r := reference{holder: c.account.Service, reader: reader, secret: rand.Text(), size: content.Size()}
	withdraw, err := c.link.listen(r.requests(), func(request *nats.Msg) {
		span := firstHeader(request.Header, rangeHeader)
		var offset int64
		var length uint32
		if _, err := fmt.Sscan(span, &offset, &length); err != nil || length > pieceSize {
			return
		}
		piece := make([]byte, length)
		n, _ := content.ReadAt(piece, offset) // a short piece is an error of the reader
		_ = c.link.send(&nats.Msg{Subject: r.pieces(), Header: nats.Header{rangeHeader: {span}}, Data: piece[:n]})
		if offset+int64(n) == r.size {
			sent()
		}
	})
	if err != nil {
		return "", nil, fmt.Errorf("offer %d bytes: %w", r.size, err)
	}
	return r.String(), withdraw, nil
}

// Open returns the content that was offered to this service. It can be read until ctx ends, by one goroutine at a time.
func (c *Conn) Open(ctx context.Context, text string) (Content, error) {
	fields := referencePattern.FindStringSubmatch(text)
	if fields == nil {
		return nil, Errorf(BadRequest, "malformed reference %.100q", text)
	}
	size, _ := strconv.ParseInt(fields[3], 10, 64) // the pattern has checked it
	r := reference{holder: fields[1], reader: c.account.Service, secret: fields[2], size: size}
	return io.NewSectionReader(remote{ctx, c, r}, 0, size), nil
}

// remote reads offered content.
type remote struct {
	ctx  context.Context //nolint:containedctx // io.ReaderAt has none
	conn *Conn
	reference
}

// ReadAt implements io.ReaderAt. One piece is on its way at a time, so that other messages pass between them.
func (r remote) ReadAt(p []byte, offset int64) (n int, err error) {
	for n < len(p) {
		piece, err := r.piece(offset+int64(n), min(len(p)-n, pieceSize))
		if err != nil {
			return n, fmt.Errorf("read %d bytes that %s offers: %w", r.size, r.holder, err)
		}
		n += copy(p[n:], piece)
	}
	return n, nil
}

func (r remote) piece(offset int64, length int) ([]byte, error) {
	span := fmt.Sprint(offset, length)
	arrived := make(chan []byte, 1)
	stop, err := r.conn.link.listen(r.pieces(), func(m *nats.Msg) {
		if firstHeader(m.Header, rangeHeader) == span && len(arrived) == 0 {
			arrived <- m.Data
		}
	})
	if err != nil {
		return nil, err
	}
	defer stop()
	if err := r.conn.link.send(&nats.Msg{Subject: r.requests(), Header: nats.Header{rangeHeader: {span}}}); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(r.ctx, r.conn.timeout)
	defer cancel()
	select {
	case piece := <-arrived:
		if len(piece) != length {
			return nil, Errorf(Internal, "%d of %d bytes at %d", len(piece), length, offset)
		}
		return piece, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}
