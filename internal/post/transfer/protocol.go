package transfer

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/hex"
	"errors"
	"net/http"
	"time"

	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	pathMetadata  = "/metadata"
	pathLabels    = "/labels"
	pathCondition = "/condition"
)

const (
	// partSize is what the server reads from its disk at a time.
	partSize = postdata.CopyPart
	// streamSize is the most bytes of one request.
	streamSize = 1 << 30

	handshakeTimeout = 5 * time.Second
	// partTimeout is long, because a disk may retry a bad sector for minutes.
	partTimeout = 5 * time.Minute
)

// Copy names a directory with PoST data, as a task names its source.
type Copy struct {
	// Disk is the public name of its disk.
	Disk, Dir string
	Node      wire.NodeID
}

// serverName returns the name of a worker in a form that TLS allows.
func serverName(worker string) string { return "worker-" + hex.EncodeToString([]byte(worker)) }

// clientTLS asks for a worker, and accepts only the server that isExpected accepts.
func clientTLS(worker string, isExpected func(*x509.Certificate) bool) *tls.Config {
	return &tls.Config{
		ServerName:         serverName(worker),
		MinVersion:         tls.VersionTLS13,
		InsecureSkipVerify: true, //nolint:gosec // VerifyConnection accepts only one server, which is stricter
		VerifyConnection: func(state tls.ConnectionState) error {
			if !isExpected(state.PeerCertificates[0]) {
				return errOtherProcess
			}
			return nil
		},
	}
}

// certificateIn reads a worker's certificate. It is called for each connection, because certificates are renewed.
func certificateIn(dir string) (*tls.Certificate, error) {
	credentials, err := enrollment.LoadCredentials(dir)
	if err != nil {
		return nil, err
	}
	return &credentials.Certificate, nil
}

// errMissing stands for all errors of a copy that lacks the requested labels.
var errMissing = errors.New("the source lacks these labels")

// errorClassHeader has the class of the error in a reply.
const errorClassHeader = "Smeshery-Error-Class"

// statuses has the HTTP status for each kind of error of a postdata.Supplier.
var statuses = map[int]error{
	http.StatusUnprocessableEntity: postdata.ErrBadSectors,
	http.StatusTooManyRequests:     postdata.ErrBusy,
	http.StatusServiceUnavailable:  postdata.ErrUnreachable,
	http.StatusGone:                errMissing,
}

func statusOf(err error) int {
	for status, kind := range statuses {
		if errors.Is(err, kind) {
			return status
		}
	}
	return http.StatusGone
}
