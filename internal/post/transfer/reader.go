package transfer

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/errclass"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

// maxText bounds the metadata and the text of an error.
const maxText = 64 << 10

var (
	errOtherProcess = errors.New("another process is listening there")
	errNoAddress    = errors.New("it is not running, or has no --copy-listener")
)

// Reader is a postdata.Supplier for a copy on another storage worker. It is safe for concurrent use. The caller must
// close it.
type Reader struct {
	server    *contract.LabelServer
	copy      Copy
	transport *http.Transport

	mu sync.Mutex
	// layout is zero until the metadata has been read.
	layout post.Layout
	// stream continues at the range next; nil if there is none.
	stream io.ReadCloser
	next   labelRange
	// abort ends the request of the stream.
	abort context.CancelFunc
}

// NewReader returns a reader that connects when it is used, with the credentials in a directory.
func NewReader(certDir string, server *contract.LabelServer, source Copy) *Reader {
	config := clientTLS(server.Worker, func(c *x509.Certificate) bool { return mtls.Fingerprint(c) == server.Key })
	config.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) {
		return certificateIn(certDir)
	}
	return &Reader{server: server, copy: source, transport: newTransport(server.Addresses, config)}
}

func newTransport(addresses []string, config *tls.Config) *http.Transport {
	dial := func(ctx context.Context, _, _ string) (net.Conn, error) { return dialAny(ctx, addresses, config) }
	return &http.Transport{
		DialTLSContext: dial, DisableCompression: true,
		ResponseHeaderTimeout: partTimeout, MaxResponseHeaderBytes: maxHeader,
	}
}

// dialAny tries all addresses at once, and returns the first connection to the right server.
func dialAny(ctx context.Context, addresses []string, config *tls.Config) (first net.Conn, _ error) {
	if len(addresses) == 0 {
		return nil, errNoAddress
	}
	ctx, cancel := context.WithTimeout(ctx, handshakeTimeout)
	defer cancel()
	var attempts actor.Group
	var mu sync.Mutex
	failures := make([]error, len(addresses))
	for i, address := range addresses {
		attempts.Spawn(func() {
			conn, err := dialTLS(ctx, address, config)
			mu.Lock()
			defer mu.Unlock()
			switch {
			case err != nil:
				failures[i] = err
			case first != nil:
				_ = conn.Close()
			default:
				first = conn
				cancel()
			}
		})
	}
	attempts.Join()
	if first == nil {
		return nil, joinFailures(addresses, failures)
	}
	return first, nil
}

func dialTLS(ctx context.Context, address string, config *tls.Config) (net.Conn, error) {
	raw, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	conn := tls.Client(raw, config)
	if err := mtls.Handshake(ctx, conn); err != nil {
		_ = raw.Close()
		return nil, err
	}
	return conn, nil
}

// joinFailures names the address of each failure. It leaves out loopback beside other addresses, because every server
// lists that address for the readers on its own machine. Failures of different classes have no class together.
func joinFailures(addresses []string, failures []error) error {
	isLoopback := func(address string) bool {
		parsed, err := netip.ParseAddrPort(address)
		return err == nil && parsed.Addr().IsLoopback()
	}
	hasOtherAddress := slices.ContainsFunc(addresses, func(address string) bool { return !isLoopback(address) })
	var all []error
	var classes []errclass.Class
	for i, address := range addresses {
		if hasOtherAddress && isLoopback(address) {
			continue
		}
		all = append(all, fmt.Errorf("connect to %s: %w", address, failures[i]))
		classes = append(classes, errclass.Of(failures[i]))
	}
	if len(slices.Compact(classes)) > 1 {
		return errors.New(errors.Join(all...).Error())
	}
	return errors.Join(all...)
}

// Close ends the connection.
func (r *Reader) Close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closeStream()
	r.transport.CloseIdleConnections()
}

// Metadata implements postdata.Supplier.
func (r *Reader) Metadata(ctx context.Context) (*post.Metadata, error) {
	ctx, cancel := context.WithTimeout(ctx, partTimeout)
	defer cancel()
	body, err := r.get(ctx, pathMetadata, make(url.Values))
	if err != nil {
		return nil, err
	}
	defer body.Close()
	raw, err := io.ReadAll(io.LimitReader(body, maxText))
	if err != nil {
		return nil, r.unreachable(err)
	}
	m, err := post.ParseMetadata(raw)
	if err != nil {
		return nil, err
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.layout, err = m.Layout()
	return m, err
}

// ReadLabels implements postdata.Supplier. While the parts follow each other, one reply has many of them, so that the
// server's disk need not wait for the network.
func (r *Reader) ReadLabels(ctx context.Context, k, offset uint64, part []byte) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	// Only the first part of a reply can fail with a reason, so no read may be larger than that part.
	for piece := range slices.Chunk(part, partSize) {
		if err := r.readPart(ctx, k, offset, piece); err != nil {
			return err
		}
		offset += uint64(len(piece))
	}
	return nil
}

func (r *Reader) readPart(ctx context.Context, k, offset uint64, part []byte) error {
	continues := r.stream != nil && r.next.file == k && r.next.offset == offset && r.next.length >= uint64(len(part))
	if continues && r.receive(ctx, part) == nil {
		return nil
	}
	fileSize := r.layout.InFile(k) * post.LabelSize
	restOfFile := min(fileSize-min(fileSize, offset), streamSize)
	length := uint64(len(part))
	err := r.openStream(ctx, labelRange{k, offset, max(restOfFile, length)})
	if errors.Is(err, errMissing) && restOfFile > length { // an unfinished file may still have this part
		err = r.openStream(ctx, labelRange{k, offset, length})
	}
	if err != nil {
		return err
	}
	if err := r.receive(ctx, part); err != nil {
		return r.unreachable(err)
	}
	return nil
}

func (r *Reader) openStream(ctx context.Context, requested labelRange) (err error) {
	r.closeStream()
	query := url.Values{
		"file":   {strconv.FormatUint(requested.file, 10)},
		"offset": {strconv.FormatUint(requested.offset, 10)},
		"length": {strconv.FormatUint(requested.length, 10)},
	}
	ctx, abort := context.WithCancel(ctx)
	if r.stream, err = r.get(ctx, pathLabels, query); err != nil {
		abort()
		return err
	}
	r.next = requested
	r.abort = abort
	return nil
}

// receive reads the next part of the stream. After an error or the last part, there is no stream.
func (r *Reader) receive(ctx context.Context, part []byte) error {
	timeout := time.AfterFunc(partTimeout, r.abort)
	defer timeout.Stop()
	defer context.AfterFunc(ctx, r.abort)() // the stream has the context of an earlier call
	_, err := io.ReadFull(r.stream, part)
	r.next.offset += uint64(len(part))
	r.next.length -= uint64(len(part))
	if err != nil || r.next.length == 0 {
		r.closeStream()
	}
	return err
}

func (r *Reader) closeStream() {
	if r.stream != nil {
		_ = r.stream.Close() // it was only read
		r.abort()
		r.stream = nil
	}
}

// get returns the body of a reply, or its status as an error of a postdata.Supplier.
func (r *Reader) get(ctx context.Context, path string, query url.Values) (io.ReadCloser, error) {
	query.Set("disk", r.copy.Disk)
	query.Set("dir", r.copy.Dir)
	query.Set("node", fmt.Sprintf("%x", r.copy.Node[:]))
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://source"+path+"?"+query.Encode(), nil)
	if err != nil {
		return nil, err
	}
	response, err := r.transport.RoundTrip(request)
	if err != nil {
		return nil, r.unreachable(err)
	}
	if response.StatusCode == http.StatusOK {
		return response.Body, nil
	}
	defer response.Body.Close()
	text, _ := io.ReadAll(io.LimitReader(response.Body, maxText)) // the status is enough
	kind, known := statuses[response.StatusCode]
	if !known {
		kind = postdata.ErrUnreachable
	}
	cause := errclass.New(errclass.Named(response.Header.Get(errorClassHeader)), strings.TrimSpace(string(text)))
	return nil, fmt.Errorf("%w: storage worker %s: %.300w", kind, r.server.Worker, cause)
}

func (r *Reader) unreachable(err error) error {
	// The cause keeps only its class, so that an error of the network is not taken for one of the target's disk.
	cause := errclass.New(errclass.Of(err), strings.ReplaceAll(err.Error(), "\n", "; "))
	return fmt.Errorf("%w: storage worker %s: %w", postdata.ErrUnreachable, r.server.Worker, cause)
}
