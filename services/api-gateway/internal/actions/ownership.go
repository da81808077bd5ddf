package actions

import (
	"context"
	"fmt"
	"strings"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/services/api-gateway/internal/serve"
)

// API is the ActionService that clients and the console call. It refuses to change what a Kubernetes resource owns,
// because the Kubernetes operator would undo that change (docs/design/kubernetes.md). All other methods are those of
// the Server.
type API struct {
	*Server
	// HasOperator is set if a Kubernetes operator manages the node. Then resources own all new keys.
	HasOperator bool
}

// ResourceOf returns the name of the Identity resource that owns a key file. It is empty if none does.
func (a API) ResourceOf(keyFile string) string {
	name, isResource := strings.CutSuffix(keyFile, keyfile.ResourceSuffix)
	if !a.HasOperator || !isResource {
		return ""
	}
	return name
}

// AddIdentities implements ActionService.
func (a API) AddIdentities(ctx context.Context, r *pb.AddIdentitiesRequest) (*pb.Action, error) {
	if a.HasOperator {
		return nil, refuseNewKeys("raise spec.replicas of an IdentitySet, or create an Identity")
	}
	return a.Server.AddIdentities(ctx, r)
}

// FillDisk implements ActionService.
func (a API) FillDisk(ctx context.Context, r *pb.FillDiskRequest) (*pb.Change, error) {
	if a.HasOperator {
		return nil, refuseNewKeys("set spec.fill of an IdentitySet")
	}
	return a.Server.FillDisk(ctx, r)
}

// ImportKey implements ActionService.
func (a API) ImportKey(ctx context.Context, r *pb.ImportKeyRequest) (*pb.ImportKeyResponse, error) {
	if a.HasOperator && !serve.IsKubernetesOperator(ctx) {
		return nil, refuseNewKeys("store the key in a Secret, and create an Identity with spec.existingKey")
	}
	return a.Server.ImportKey(ctx, r)
}

// RetireIdentity implements ActionService.
func (a API) RetireIdentity(ctx context.Context, r *pb.RetireIdentityRequest) (*pb.RetireIdentityResponse, error) {
	if resource := a.ResourceOf(r.Name); resource != "" && !serve.IsKubernetesOperator(ctx) {
		return nil, refuseChange(resource, deleteResource)
	}
	return a.Server.RetireIdentity(ctx, r)
}

// ExportIdentity implements ActionService.
func (a API) ExportIdentity(ctx context.Context, r *pb.ExportIdentityRequest) (*pb.ExportIdentityResponse, error) {
	if err := a.checkNotOwned(ctx, deleteResource, r.Identity); err != nil {
		return nil, err
	}
	return a.Server.ExportIdentity(ctx, r)
}

// SetUnits implements ActionService.
func (a API) SetUnits(ctx context.Context, r *pb.SetUnitsRequest) (*pb.SetUnitsResponse, error) {
	if err := a.checkNotOwned(ctx, editField("spec.units"), r.Identities...); err != nil {
		return nil, err
	}
	return a.Server.SetUnits(ctx, r)
}

// InitializeData implements ActionService. Without units it happens once, and changes nothing that lasts.
func (a API) InitializeData(ctx context.Context, r *pb.InitializeDataRequest) (*pb.Action, error) {
	if r.Units != 0 {
		if err := a.checkNotOwned(ctx, editField("spec.units"), r.Identity); err != nil {
			return nil, err
		}
	}
	return a.Server.InitializeData(ctx, r)
}

// SetSchedule implements ActionService.
func (a API) SetSchedule(ctx context.Context, r *pb.SetScheduleRequest) (*pb.SetScheduleResponse, error) {
	if err := a.checkNotOwned(ctx, editField("spec.schedule"), r.Identities...); err != nil {
		return nil, err
	}
	return a.Server.SetSchedule(ctx, r)
}

// SetCoinbase implements ActionService. No resource owns the coinbase of the node itself.
func (a API) SetCoinbase(ctx context.Context, r *pb.SetCoinbaseRequest) (*pb.Action, error) {
	if selectors := r.Selectors(); len(selectors) > 0 {
		const advice = "edit spec.coinbase of that resource, or of its IdentitySet for all its members"
		if err := a.checkNotOwned(ctx, advice, selectors...); err != nil {
			return nil, err
		}
	}
	return a.Server.SetCoinbase(ctx, r)
}

// SetTags implements ActionService.
func (a API) SetTags(ctx context.Context, r *pb.SetTagsRequest) (*pb.Action, error) {
	if !serve.IsKubernetesOperator(ctx) {
		if err := a.checkNotOwned(ctx, `its labels are the tags, so use "kubectl label"`, r.Identities...); err != nil {
			return nil, err
		}
	}
	return a.Server.SetTags(ctx, r)
}

// checkNotOwned refuses some selectors if a resource owns any identity that they match.
func (a API) checkNotOwned(ctx context.Context, advice string, selection ...string) error {
	if !a.HasOperator {
		return nil
	}
	snapshot, err := a.Monitor.Complete(ctx)
	if err != nil {
		return err
	}
	identities, err := snapshot.FindAll(selection)
	if err != nil {
		return err
	}
	for _, identity := range identities {
		if resource := a.ResourceOf(identity.Name); resource != "" {
			return refuseChange(resource, advice)
		}
	}
	return nil
}

const deleteResource = "to retire it, delete that resource, or lower spec.replicas of its IdentitySet if it has one"

func editField(field string) string {
	return fmt.Sprintf("edit %s of that resource, or of its IdentitySet if it has one", field)
}

func refuseChange(resource, advice string) error {
	return refused("nothing was changed, because the Kubernetes resource identity/%.100s owns this identity; %s",
		resource, advice)
}

func refuseNewKeys(advice string) error {
	return refused("nothing was changed, because Kubernetes resources own the keys of this node; %s", advice)
}
