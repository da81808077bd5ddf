package console

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

// withQueryTimeout limits the queries of a page. It does not wait long for a database that is known to hang.
func (c *Console) withQueryTimeout(r *request) (context.Context, context.CancelFunc) {
	if r.snapshot.Status.UnknownPart(pb.PartLayers) != nil {
		return context.WithTimeout(r.Context(), 3*time.Second)
	}
	return c.Node.Bound(r.Context())
}

// loader returns the data of a page. Its errors may have a code of gRPC.
type loader func(context.Context, *request) (any, error)

// correctable is the data of a page that shows why a request was refused, beside the form that can correct it.
type correctable interface{ refuse(reason string) }

// page is a view with an address.
type page struct {
	template, title, section string
	load                     loader
}

func failedPage(err error) page {
	return page{template: "error", load: func(context.Context, *request) (any, error) { return nil, err }}
}

// frame is the argument of all templates.
type frame struct {
	template string
	code     int

	Title, Section string
	URL            *url.URL
	User           user
	// Snapshot is nil on the page for signing in.
	*monitor.Snapshot
	Data any
	// Still is set if the address has no stream of updates.
	Still bool
}

// With returns the page's address with other values, given as name and value. Zero values are removed.
func (f *frame) With(pairs ...any) string {
	query := f.URL.Query()
	for pair := range slices.Chunk(pairs, 2) {
		name := fmt.Sprint(pair[0])
		value := fmt.Sprint(pair[1])
		query.Set(name, value)
		if value == "" || value == "0" {
			query.Del(name)
		}
	}
	return (&url.URL{Path: f.URL.Path, RawQuery: query.Encode()}).String()
}

// Page returns the name of the page's template.
func (f *frame) Page() string { return f.template }

// IsUnavailable reports whether the page is missing because of a fault of the node, and not of the request.
func (f *frame) IsUnavailable() bool { return f.code == http.StatusServiceUnavailable }

// Verdict returns the tone of the node as a whole. Notices need no action, but all is not well while there is one.
func (f *frame) Verdict() string {
	switch {
	case slices.ContainsFunc(f.Status.Problems, (*pb.Problem).GetCritical):
		return "bad"
	case len(f.Status.Problems) > 0:
		return "warn"
	case len(f.Status.Notices) > 0:
		return "busy"
	}
	return "good"
}

// UnknownFarm returns why the identities and disks could not be read; nil if they were read.
func (f *frame) UnknownFarm() *pb.Unknown { return f.Status.UnknownPart(pb.PartFarm) }

// OutageTone returns the tone of a service that is unavailable. Without a problem, that service is only starting.
func (f *frame) OutageTone() string {
	if len(f.Status.Problems) == 0 {
		return "busy"
	}
	return "bad"
}

// CountedEpoch returns the epoch of the eligibilities and the income. That is the current epoch, unless it has begun
// while Postgres was unavailable.
func (f *frame) CountedEpoch() uint32 {
	if read := f.Status.Rewards; len(read) > 0 {
		return read[len(read)-1].Epoch
	}
	return f.Status.Epoch
}

// load returns a frame with the page's data, or with what is wrong.
func (c *Console) load(r *request, p page) *frame {
	ctx, cancel := c.withQueryTimeout(r)
	defer cancel()
	f := &frame{
		template: p.template, code: http.StatusOK, Title: p.title, Section: p.section, URL: r.URL,
		User: r.user, Snapshot: r.snapshot, Still: p.template == statementPage,
	}
	data, err := p.load(ctx, r)
	f.Data = data
	err = cmp.Or(r.parseErr, err)
	if err == nil {
		return f
	}
	code, title := describe(err)
	f.code = code
	if form, ok := data.(correctable); ok && !f.IsUnavailable() {
		form.refuse(status.Convert(err).Message())
	} else {
		f.template, f.Title, f.Data = "error", title, status.Convert(err).Message()
	}
	return f
}

// describe returns the status of HTTP and a title for an error.
func describe(err error) (code int, title string) {
	switch status.Code(err) {
	case codes.NotFound:
		return http.StatusNotFound, "Not found"
	case codes.InvalidArgument:
		return http.StatusBadRequest, "This address is not valid"
	case codes.FailedPrecondition:
		return http.StatusConflict, "Refused"
	case codes.PermissionDenied:
		return http.StatusForbidden, "Not allowed"
	}
	return http.StatusServiceUnavailable, "This view is currently unavailable"
}

func (c *Console) serve(w http.ResponseWriter, r *request, p page) {
	if r.Header.Get("Accept") == eventStream {
		c.stream(w, r, p)
		return
	}
	defer prometheus.NewTimer(c.seconds.WithLabelValues(p.template)).ObserveDuration()
	c.write(w, c.load(r, p))
}

func (c *Console) render(f *frame, part string) ([]byte, error) {
	var out bytes.Buffer
	err := c.templates[f.template].ExecuteTemplate(&out, part, f)
	if err != nil {
		c.Log.Error("console page failed", "page", f.template, telemetry.KeyErr, err)
	}
	return out.Bytes(), err
}

func (c *Console) write(w http.ResponseWriter, f *frame) {
	html, err := c.render(f, "layout.html")
	if err != nil {
		http.Error(w, "The page failed to load. The node's log has the reason.", http.StatusInternalServerError)
		return
	}
	extendDeadline(w)
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(f.code)
	_, _ = w.Write(html) // the browser may have left
}

// extendDeadline gives the client time for the next write.
func extendDeadline(w http.ResponseWriter) {
	// the write reports a closed connection
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(ioTimeout))
}
