package diagnostics

import (
	"bytes"
	"compress/gzip"
	"context"
	"fmt"
	"io"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/internal/platform/telemetry"
)

const (
	// maxCompressed leaves room for the other fields of a message.
	maxCompressed = bus.MaxInline - 1<<10
	// maxFile is below the largest message of the API.
	maxFile = 8 << 20
)

// Serve replies to the requests of gateways on the connection of a service, until ctx ends.
func (p *Process) Serve(ctx context.Context, conn *bus.Conn) error {
	_, err := bus.Subscribe(ctx, conn, contract.DiagnosticsRequests(), bus.Queue{Length: 1},
		func(ctx context.Context, r contract.DiagnosticsRequest) {
			if isFirst := p.lastBundle.Swap(r.Bundle) != r.Bundle; isFirst {
				p.Reply(ctx, r, func(file contract.DiagnosticFile) error {
					return bus.Notify(conn, contract.Diagnostics(conn.Service()), file)
				})
			}
		})
	return err
}

// Reply calls send with each file of the process.
func (p *Process) Reply(ctx context.Context, r contract.DiagnosticsRequest, send func(contract.DiagnosticFile) error) {
	p.files(ctx, func(name string, content []byte) {
		file := contract.DiagnosticFile{Bundle: r.Bundle, Process: p.Name, Name: name, Content: compress(content)}
		if len(file.Content) > maxCompressed {
			file.Content = compress(fmt.Appendf(nil, "# failed: %d bytes do not fit into a message\n", len(content)))
		}
		if err := send(file); err != nil {
			p.Log.Warn("sending diagnostics failed", "file", name, telemetry.KeyErr, err)
		}
	})
}

func compress(content []byte) []byte {
	var out bytes.Buffer
	w := gzip.NewWriter(&out)
	_, _ = w.Write(content) // a buffer does not fail
	_ = w.Close()
	return out.Bytes()
}

// decompress returns the first maxFile bytes.
func decompress(compressed []byte) ([]byte, error) {
	r, err := gzip.NewReader(bytes.NewReader(compressed))
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(r, maxFile))
}
