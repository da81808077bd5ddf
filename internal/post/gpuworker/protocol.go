package gpuworker

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"time"
)

// Port is the default port of servers.
const Port = "9096"

// Limits of the protocol.
const (
	// minOffer and maxOffer are in labels. Each range costs the client some samples, however small it is.
	minOffer, maxOffer = 1 << 10, 1 << 19
	// maxCost is four times mainnet's scrypt cost. A request for more could fail a device for all clients.
	maxCost    = 1 << 15
	maxDevices = 32
	maxText    = 1 << 10
	// deviceTurns ranges are assigned to a device: it computes one while the next is ordered.
	deviceTurns = 2
	// deviceConnections has one more, which waits, so that no turn goes to a worse rank between two requests.
	deviceConnections = deviceTurns + 1
)

// Times of the protocol.
const (
	heartbeat = 5 * time.Second
	// timeout is for connecting, for each heartbeat, and for a whole range.
	timeout = 30 * time.Second
	// orderTimeout is short, because a device is reserved meanwhile.
	orderTimeout = 5 * time.Second
	idleTimeout  = 5 * time.Minute
)

// errProtocol means that the other side sent a message that the protocol does not allow.
var errProtocol = errors.New("invalid message")

// Kinds of replies, with the meaning of their counts.
const (
	kindHello   uint8 = iota + 1 // devices
	kindWaiting                  // none
	kindOffer                    // labels
	kindLabels                   // labels that follow
	kindFailure                  // bytes of text that follow
)

// reply is a message of the server.
type reply struct {
	Kind  uint8
	Count uint32
}

// request asks for a turn on a device. Missing is the number of labels that the client's data lacks.
type request struct{ Rank, Missing, N uint64 }

// compare orders the requests of one client. Of equal ranks, the data that is closest to complete is first, which
// increases its lead: so the client's identities finish one after another.
func (r request) compare(other request) int {
	return cmp.Or(cmp.Compare(r.Rank, other.Rank), cmp.Compare(r.Missing, other.Missing))
}

// order is a range of labels.
type order struct {
	Commitment [32]byte
	Start      uint64
	Count      uint32
}

func send(w io.Writer, message any) error { return binary.Write(w, binary.BigEndian, message) }

func receive[T any](r io.Reader) (message T, err error) {
	err = binary.Read(r, binary.BigEndian, &message)
	return message, err
}

// setTimeout sets the time for what follows on a connection.
func setTimeout(conn net.Conn, d time.Duration) {
	_ = conn.SetDeadline(time.Now().Add(d)) // it fails only on a closed connection, like what follows
}

// failureError is the text of a server.
type failureError string

func (e failureError) Error() string { return fmt.Sprintf("the worker reports %q", string(e)) }

func sendFailure(conn net.Conn, cause error) error {
	text := cause.Error()
	text = text[:min(len(text), maxText)]
	setTimeout(conn, timeout)
	if err := send(conn, reply{kindFailure, uint32(len(text))}); err != nil {
		return err
	}
	_, err := io.WriteString(conn, text)
	return err
}

// receiveReply returns a failure as a failureError.
func receiveReply(r io.Reader) (reply, error) {
	m, err := receive[reply](r)
	if err != nil || m.Kind != kindFailure {
		return m, err
	}
	text := make([]byte, min(m.Count, maxText))
	if _, err := io.ReadFull(r, text); err != nil {
		return m, err
	}
	return m, failureError(text)
}

// expect fails for a reply of another kind, or with a count outside of the limits.
func (m reply) expect(kind uint8, least, most uint32) error {
	badCount := m.Count < least || m.Count > most
	if m.Kind != kind || badCount {
		return fmt.Errorf("%w: kind %d with count %d, expected kind %d with %d to %d",
			errProtocol, m.Kind, m.Count, kind, least, most)
	}
	return nil
}
