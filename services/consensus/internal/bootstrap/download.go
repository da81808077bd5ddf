package bootstrap

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/wire"
)

const (
	// A download may take any time, as long as each stepBytes of it arrive within stepTime.
	stepBytes = 1 << 20
	stepTime  = 30 * time.Second
	// The pause before a large document that has failed is requested again doubles up to 2^maxDoublings polls.
	maxDoublings = 5
)

var (
	errStalled  = fmt.Errorf("less than %d bytes arrived in %s", stepBytes, stepTime)
	errTooLarge = fmt.Errorf("more than %d bytes", bootstrap.MaxDocument)
)

// failure is the last of some failures of a document in a row.
type failure struct {
	err     error
	count   int
	retryAt time.Time
}

// obtain applies a document, if the server has it. After a large download has failed, it repeats that error for a pause
// that doubles each time.
func (u *Updater) obtain(
	ctx context.Context, server string, epoch wire.EpochID, kind bootstrap.Suffix,
) (found bool, err error) {
	name := bootstrap.Name(epoch, kind)
	url := bootstrap.URL(server, epoch, kind)
	began := time.Now()
	u.mu.Lock()
	applied := u.applied[name]
	last := u.failures[server+name]
	u.mu.Unlock()
	if applied {
		return true, nil
	}
	if u.deps.Clock.Now().Before(last.retryAt) {
		return false, last.err
	}
	_, known := u.deps.Beacon(epoch)
	protocolFailed := !known && u.params.HasBeaconProtocol(epoch)
	if kind == bootstrap.BeaconOnly && protocolFailed {
		url += "?" + bootstrap.QueryMissed
	}
	document, size, err := u.download(ctx, url, name)
	if document != nil {
		if err = u.store(ctx, name, document); err == nil {
			u.deps.Received(time.Since(began))
		}
	}
	if err == nil {
		return document != nil, nil
	}
	err = fmt.Errorf("%s: %w", url, err)
	if size > stepBytes {
		u.mu.Lock()
		defer u.mu.Unlock()
		pause := u.interval() << min(last.count, maxDoublings)
		u.failures[server+name] = failure{err, last.count + 1, u.deps.Clock.Now().Add(pause)}
	}
	return false, err
}

// download returns a document, or nil if there is none, and the bytes that arrived. Without a key, it sets the
// beacon at once.
func (u *Updater) download(ctx context.Context, url, name string) (_ *bootstrap.Document, size int64, _ error) {
	key := u.servers.key
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	body := &progress{timer: time.AfterFunc(stepTime, func() { cancel(errStalled) })}
	defer body.timer.Stop()
	reply, err := u.servers.get(ctx, url)
	if err != nil {
		return nil, 0, err
	}
	defer func() { _ = reply.Body.Close() }()
	if reply.StatusCode == http.StatusNotFound {
		_, _ = io.CopyN(io.Discard, reply.Body, 4<<10) // so that the connection is used again
		return nil, 0, nil
	}
	body.stream = reply.Body
	var earlyErr error
	document, err := bootstrap.Read(body, u.version, func(d *bootstrap.Document) {
		u.mu.Lock()
		defer u.mu.Unlock()
		// This callback runs as soon as the beacon is read. A signed one has to wait for the verification.
		if key == nil {
			earlyErr = u.setBeacon(ctx, d.Epoch, d.Beacon)
		}
	})
	if err == nil && key != nil {
		err = document.Verify(key, name)
	}
	switch {
	case err == nil:
		return document, body.size, nil // after an earlyErr, applyDocument sets the beacon again
	case reply.StatusCode >= http.StatusBadRequest: // a proxy may report a dead server without a body
		err = fmt.Errorf("status %d: %w", reply.StatusCode, err)
	case body.size == 0 && errors.Is(err, bootstrap.ErrNotJSON): // an empty response means no document
		return nil, 0, nil
	}
	return nil, body.size, errors.Join(err, earlyErr)
}

// progress is a response that restarts a timer after each stepBytes.
type progress struct {
	stream io.Reader
	timer  *time.Timer
	size   int64
}

// Read implements io.Reader.
func (p *progress) Read(b []byte) (int, error) {
	n, err := p.stream.Read(b)
	if (p.size+int64(n))/stepBytes > p.size/stepBytes {
		p.timer.Reset(stepTime)
	}
	p.size += int64(n)
	if p.size > bootstrap.MaxDocument {
		return 0, errTooLarge
	}
	return n, err
}
