package bench

import (
	"bufio"
	"encoding/hex"
	"fmt"
	"io"
	"net/http"
	"sync"
	"time"

	"github.com/smeshery/smeshery/pkg/peer/bootstrap"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/test/bench/history"
)

// documents is the bootstrap server. A document has an epoch's beacon and all its ATXs.
type documents struct {
	history *history.History

	mu sync.Mutex
	// missed has the epochs whose documents were requested before they were published.
	missed map[wire.EpochID]bool
	// published has the time of each document's first download; zero until then.
	published map[wire.EpochID]time.Time
}

func newDocuments(h *history.History) *documents {
	return &documents{history: h, missed: make(map[wire.EpochID]bool), published: make(map[wire.EpochID]time.Time)}
}

func (d *documents) publish(epoch wire.EpochID) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if _, ok := d.published[epoch]; !ok {
		d.published[epoch] = time.Time{}
	}
}

// status reports whether the node lacks the document about an epoch, and when it began to download it.
func (d *documents) status(epoch wire.EpochID) (lacks bool, downloaded time.Time) {
	d.mu.Lock()
	defer d.mu.Unlock()
	downloaded = d.published[epoch]
	return d.missed[epoch] && downloaded.IsZero(), downloaded
}

// request records a request, and reports whether the document is published.
func (d *documents) request(epoch wire.EpochID) bool {
	d.mu.Lock()
	defer d.mu.Unlock()
	first, ok := d.published[epoch]
	d.missed[epoch] = !ok
	if ok && first.IsZero() {
		d.published[epoch] = time.Now()
	}
	return ok
}

// ServeHTTP implements http.Handler.
func (d *documents) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	for epoch := range d.history.Current() + 2 {
		if r.URL.Path == bootstrap.URL("", epoch, bootstrap.BeaconAndActiveSet) && d.request(epoch) {
			d.write(w, epoch)
			return
		}
	}
	http.NotFound(w, r)
}

// documentBytes is the length of an id in a document.
const documentBytes = 67

func (d *documents) write(to io.Writer, epoch wire.EpochID) {
	w := bufio.NewWriterSize(to, 1<<20)
	beacon := history.Beacon(epoch)
	fmt.Fprintf(w, `{"version":%q,"data":{"epoch":{"number":%d,"beacon":"%x","activeSet":[`,
		bootstrap.Version, epoch, beacon[:])
	_, pieces := d.history.ATXIDs(epoch)
	separator := `"`
	for ids := range pieces {
		for i := range ids {
			_, _ = w.Write(hex.AppendEncode(append(w.AvailableBuffer(), separator...), ids[i][:]))
			separator = `","`
		}
	}
	_, _ = w.WriteString(`"]}}}`)
	_ = w.Flush() // the node logs a failed download
}
