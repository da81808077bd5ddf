package apigateway

import (
	"context"
	"slices"

	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
	"github.com/smeshery/smeshery/services/api-gateway/internal/serve"
	v1 "github.com/smeshery/smeshery/services/api-gateway/internal/v1"
	v2 "github.com/smeshery/smeshery/services/api-gateway/internal/v2"
)

// Names in lists of services: smeshery.v1, and only its stream of the status.
const (
	ownAPI    = "smeshery"
	StatusAPI = "smeshery_status"
)

// services returns all services that this process can serve, by their names in
// configurations.
func (s *Service) services() serve.Catalogue {
	requests := v1.Requests{Node: s.node, Setup: s.cfg.Data}
	b := backends{smeshing: requests, network: requests, post: s.cfg.Network.Post, audit: s.actions.Audit}
	if s.deps.backends != nil {
		b = *s.deps.backends
	}
	return slices.Concat(
		v1.Services(v1.Config{
			Version: s.cfg.Version, Build: s.cfg.Build, Post: b.post, StatusInterval: s.cfg.SmesherStreamInterval,
			SendSize: s.cfg.SendSize, CheckpointDir: s.cfg.CheckpointDir,
		}, v1.Deps{
			Node: s.node, Live: s.hub, Smeshing: b.smeshing, Network: b.network, Logs: s.deps.Levels, Stop: s.deps.Stop,
			Audit: b.audit,
		}),
		v2.Services(s.node, s.hub),
		[]serve.Service{{Name: ownAPI, GRPC: func(r grpc.ServiceRegistrar) {
			pb.RegisterNodeServiceServer(r, monitor.Server{Monitor: s.monitor})
			pb.RegisterActionServiceServer(r, s.actions)
			if s.deps.Diagnostics != nil {
				pb.RegisterSupportServiceServer(r, supportServer{process: s.deps.Diagnostics, bus: s.deps.Bus})
			}
		}}, {Name: StatusAPI, PartOf: ownAPI, GRPC: func(r grpc.ServiceRegistrar) {
			pb.RegisterNodeServiceServer(r, monitor.StatusServer{Monitor: s.monitor})
		}}},
	)
}

// backends are the sources of identities and peers. Tests replace them by constants.
type backends struct {
	smeshing v1.Smeshing
	network  v1.Network
	post     network.PostParams
	audit    func(context.Context, string, func(context.Context) error) error
}
