package actions

import (
	"context"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/bus"
	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
	"github.com/smeshery/smeshery/services/api-gateway/internal/serve"
	"github.com/smeshery/smeshery/services/api-gateway/internal/triage"
)

// ReportGPUShortage implements ActionService. It passes the report on to all gateways, including this one.
func (a API) ReportGPUShortage(
	ctx context.Context, r *pb.ReportGPUShortageRequest,
) (*pb.ReportGPUShortageResponse, error) {
	if !serve.IsKubernetesOperator(ctx) {
		return nil, status.Error(codes.PermissionDenied, "only the Kubernetes operator reports on its worker pools")
	}
	report := triage.GPUShortage(r.Reason, r.Starting)
	err := bus.Notify(a.Node.Bus, contract.Problems(contract.APIService), report)
	return new(pb.ReportGPUShortageResponse), node.Failed(err)
}
