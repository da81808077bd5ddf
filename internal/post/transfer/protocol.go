package transfer

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"time"

	"github.com/smeshery/smeshery/internal/platform/mtls"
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

// Key is the TLS key of a process, for both roles.
type Key struct {
	certificate tls.Certificate
	// Fingerprint is its public name.
	Fingerprint string
}

// NewKey generates a key. Its certificate claims the name of a storage worker, by which Probe tells workers apart.
func NewKey(worker string) (*Key, error) {
	own, err := mtls.NewCA(worker, time.Now().AddDate(1, 0, 0)) // nobody checks that time
	if err != nil {
		return nil, err
	}
	certificate := tls.Certificate{Certificate: [][]byte{own.Cert.Raw}, PrivateKey: own.Key}
	return &Key{certificate: certificate, Fingerprint: mtls.Fingerprint(own.Cert)}, nil
}

// clientTLS shows the key, and accepts only the server that isExpected accepts.
func (k *Key) clientTLS(isExpected func(*x509.Certificate) bool) *tls.Config {
	return &tls.Config{
		Certificates: []tls.Certificate{k.certificate}, MinVersion: tls.VersionTLS13,
		InsecureSkipVerify: true, //nolint:gosec // servers have no CA, so VerifyConnection decides
		VerifyConnection: func(state tls.ConnectionState) error {
			if !isExpected(state.PeerCertificates[0]) {
				return errOtherProcess
			}
			return nil
		},
	}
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
