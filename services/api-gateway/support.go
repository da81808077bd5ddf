package apigateway

import (
	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/diagnostics"
	"github.com/smeshery/smeshery/internal/platform/bus"
)

// supportServer implements smeshery.v1.SupportService.
type supportServer struct {
	pb.UnimplementedSupportServiceServer
	process *diagnostics.Process
	bus     *bus.Conn
}

// CollectDiagnostics implements SupportService.
func (s supportServer) CollectDiagnostics(
	_ *pb.CollectDiagnosticsRequest, stream grpc.ServerStreamingServer[pb.DiagnosticFile],
) error {
	return s.process.Collect(stream.Context(), s.bus, func(path string, content []byte) error {
		return stream.Send(&pb.DiagnosticFile{Path: path, Content: content})
	})
}
