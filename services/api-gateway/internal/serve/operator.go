package serve

import (
	"context"
	"slices"

	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	healthpb "google.golang.org/grpc/health/grpc_health_v1"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"google.golang.org/grpc/tap"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// kubernetesOperator is the common name in the certificate of the Kubernetes operator.
const kubernetesOperator = "kubernetes-operator"

// operatorMethods are all that the Kubernetes operator calls (docs/design/kubernetes.md).
var operatorMethods = []string{
	healthpb.Health_Check_FullMethodName,
	pb.NodeService_WatchStatus_FullMethodName, pb.NodeService_WatchIdentities_FullMethodName,
	pb.NodeService_GetWork_FullMethodName, pb.NodeService_GetCapacity_FullMethodName,
	pb.ActionService_ImportKey_FullMethodName, pb.ActionService_RetireIdentity_FullMethodName,
	pb.ActionService_InviteWorker_FullMethodName, pb.ActionService_ListWorkers_FullMethodName,
	pb.ActionService_ReportGPUShortage_FullMethodName, pb.ActionService_SetTags_FullMethodName,
}

// confineOperator rejects other calls with its certificate, such as those that change the node's coinbase.
func confineOperator(o Options) tap.ServerInHandle {
	return func(ctx context.Context, call *tap.Info) (context.Context, error) {
		if !IsKubernetesOperator(ctx) || slices.Contains(operatorMethods, call.FullMethodName) {
			return ctx, nil
		}
		o.Metrics.calls.WithLabelValues(o.Name, "", codes.PermissionDenied.String()).Inc()
		return ctx, status.Error(codes.PermissionDenied,
			"the Kubernetes operator's certificate does not permit this method; use another certificate")
	}
}

// IsKubernetesOperator reports whether the client of a call has the certificate of the Kubernetes operator.
func IsKubernetesOperator(ctx context.Context) bool { return commonName(ctx) == kubernetesOperator }

// commonName returns the common name in a client's certificate; empty if it has none.
func commonName(ctx context.Context) string {
	if client, ok := peer.FromContext(ctx); ok {
		if info, ok := client.AuthInfo.(credentials.TLSInfo); ok && len(info.State.PeerCertificates) > 0 {
			return info.State.PeerCertificates[0].Subject.CommonName
		}
	}
	return ""
}
