package jsongw

import (
	"bytes"
	"context"
	"io"
	"net/http"

	"github.com/grpc-ecosystem/grpc-gateway/v2/runtime"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"

	"github.com/smeshery/smeshery/internal/platform/connlimit"
	"github.com/smeshery/smeshery/services/api-gateway/internal/budget"
)

// withBudget limits the cost of requests.
func withBudget(mux *runtime.ServeMux, o Options) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		// The body is read first, since a slow client must not have a turn.
		body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, o.MaxBody))
		if err == nil {
			err = io.EOF
		}
		// The handler reads the same bytes again, and then gets the error with which our reading has ended.
		r.Body = io.NopCloser(io.MultiReader(bytes.NewReader(body), errorReader{err}))
		ctx, call, err := o.Budget.Unary(r.Context(), connlimit.Client(r), r.URL.Path, len(body))
		if err != nil {
			fail(mux, w, r, err)
			return
		}
		defer call.End()
		ctx, cancel := context.WithTimeout(ctx, budget.QueryTimeout)
		defer cancel()
		mux.ServeHTTP(&writer{ResponseWriter: w, call: call, fail: func(err error) { fail(mux, w, r, err) }},
			r.WithContext(ctx))
	})
}

func fail(mux *runtime.ServeMux, w http.ResponseWriter, r *http.Request, err error) {
	_, out := runtime.MarshalerForRequest(mux, r)
	runtime.HTTPError(r.Context(), mux, out, w, r, err)
}

type errorReader struct{ err error }

// Read implements io.Reader.
func (f errorReader) Read([]byte) (int, error) { return 0, f.err }

// writer counts a response until the client has read it. Responses are written in one
// piece.
type writer struct {
	http.ResponseWriter
	call        *budget.Call
	fail        func(error)
	wroteHeader bool
}

// WriteHeader implements http.ResponseWriter.
func (w *writer) WriteHeader(code int) {
	w.wroteHeader = true
	w.ResponseWriter.WriteHeader(code)
}

// Write implements http.ResponseWriter.
func (w *writer) Write(b []byte) (int, error) {
	release, err := w.call.Send(len(b))
	if err != nil {
		if !w.wroteHeader {
			w.fail(err)
		}
		return 0, err
	}
	defer release()
	w.call.Rest() // give up the turn, because the write waits for the client
	return w.ResponseWriter.Write(b)
}

// marshaler encodes messages as go-spacemesh does, if they are not too large.
type marshaler struct {
	runtime.HTTPBodyMarshaler
	largest int
}

func newMarshaler(largest int) *marshaler {
	return &marshaler{runtime.HTTPBodyMarshaler{Marshaler: &runtime.JSONPb{
		MarshalOptions:   protojson.MarshalOptions{EmitUnpopulated: true},
		UnmarshalOptions: protojson.UnmarshalOptions{DiscardUnknown: true},
	}}, largest}
}

// Marshal implements runtime.Marshaler.
func (m *marshaler) Marshal(v any) ([]byte, error) {
	if p, ok := v.(proto.Message); ok && proto.Size(p) > m.largest {
		return nil, status.Errorf(codes.ResourceExhausted, "trying to send message larger than max (%d vs. %d)",
			proto.Size(p), m.largest)
	}
	return m.HTTPBodyMarshaler.Marshal(v)
}
