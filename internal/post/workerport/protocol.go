package workerport

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"
	"net/http"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/contract/protobuf"
	"github.com/smeshery/smeshery/internal/platform/version"
	"github.com/smeshery/smeshery/internal/post/workqueue"
)

// The paths, each of which follows pathProtocol and the client's version.Protocol. So the listener of another release
// handles no request, and replies with the status 404.
const (
	pathProtocol = "/protocol/"

	// pathJoin and a role take a token, and return the certificate for the client's key.
	pathJoin = "/join/"
	// pathRenew takes a certificate request, and returns the certificate for its key.
	pathRenew = "/renew"
	// pathTrust returns the current CA, and the keys of the worker's peers.
	pathTrust    = "/trust"
	pathSettings = "/settings"
	// pathCalls and the name of a method of Client take its request, and return its reply.
	pathCalls = "/calls/"
	// pathNotices returns an endless reply, in which each notice follows its length.
	pathNotices = "/notices"
)

const (
	// secretHeader has the secret of the worker's process.
	secretHeader = "Smeshery-Process"
	// codeHeader has the bus.Code of an error reply, whose body is the text.
	codeHeader = "Smeshery-Error"
)

const (
	// maxMessage bounds a request, a reply and a notice.
	maxMessage = 16 << 20
	// maxText bounds the headers of a request, and the text of an error.
	maxText = 4 << 10

	handshakeTimeout = 5 * time.Second
	requestTimeout   = workqueue.CallTimeout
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
		SendPingTimeout: contract.WorkerPingInterval, PingTimeout: contract.WorkerPingTimeout,
		WriteByteTimeout: 10 * time.Second,
	}
}

var errNoticeSize = errors.New("the notice is too large")

func writeNotice(to io.Writer, notice *contract.WorkerNotice) error {
	encoded, err := protobuf.Marshal(notice)
	if err == nil {
		_, err = to.Write(append(binary.AppendUvarint(nil, uint64(len(encoded))), encoded...))
	}
	return err
}

func readNotice(from *bufio.Reader) (notice contract.WorkerNotice, _ error) {
	length, err := binary.ReadUvarint(from)
	if err != nil {
		return notice, err
	}
	if length > maxMessage {
		return notice, errNoticeSize
	}
	encoded := make([]byte, length)
	if _, err := io.ReadFull(from, encoded); err != nil {
		return notice, err
	}
	err = protobuf.Unmarshal(encoded, &notice)
	return notice, err
}
