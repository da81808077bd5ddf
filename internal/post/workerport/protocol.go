package workerport

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/smeshery/smeshery/internal/platform/version"
)

// Scheme begins the address of a worker listener, where a process otherwise has the URL of NATS.
const Scheme = "node://"

const (
	// pathProtocol and the protocol of the client precede each of the other paths.
	pathProtocol = "/protocol/"

	pathJoin          = "/join/"
	pathTrust         = "/trust"
	pathRenew         = "/renew"
	pathSettings      = "/settings"
	pathRequests      = "/requests/"
	pathNotifications = "/notifications"

	// codeHeader has the bus.Code of an error reply.
	codeHeader = "Smeshery-Error"
)

const (
	// maxMessage bounds a request and a reply.
	maxMessage = 16 << 20
	// maxNotification bounds the subject and the body of a notification.
	maxNotification = 4 << 10

	handshakeTimeout = 5 * time.Second
	requestTimeout   = 30 * time.Second
)

// ownRoot returns what precedes the paths of this program.
func ownRoot() string { return pathProtocol + version.Protocol() }

// http2Only returns the protocols of both sides.
func http2Only() *http.Protocols {
	protocols := new(http.Protocols)
	protocols.SetHTTP2(true)
	return protocols
}

// http2Config lets both sides notice a dead connection before the worker counts as lost.
func http2Config() *http.HTTP2Config {
	return &http.HTTP2Config{
		SendPingTimeout: 3 * time.Second, PingTimeout: 5 * time.Second, WriteByteTimeout: 10 * time.Second,
	}
}

var errFrame = errors.New("the notification is too large")

// appendNotification encodes a subject and a body, each after its length.
func appendNotification(to []byte, subject string, body []byte) []byte {
	for _, field := range [][]byte{[]byte(subject), body} {
		to = binary.AppendUvarint(to, uint64(len(field)))
		to = append(to, field...)
	}
	return to
}

func readNotification(from *bufio.Reader) (subject string, body []byte, _ error) {
	name, err := readField(from)
	if err != nil {
		return "", nil, err
	}
	body, err = readField(from)
	return string(name), body, err
}

func readField(from *bufio.Reader) ([]byte, error) {
	length, err := binary.ReadUvarint(from)
	if err != nil {
		return nil, err
	}
	if length > maxNotification {
		return nil, errFrame
	}
	field := make([]byte, length)
	_, err = io.ReadFull(from, field)
	return field, err
}
