package apigateway_test

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/settings"
	apigateway "github.com/smeshery/smeshery/services/api-gateway"
)

// ownedActions has a request for each method that changes what a resource owns, and the field that its refusal names.
var ownedActions = map[string]struct{ request, field string }{
	"AddIdentities":  {`{"count": 1, "prefix": "a"}`, "spec.replicas"},
	"FillDisk":       {`{"disk": "a:b", "units": 2, "dry_run": true}`, "spec.fill"},
	"ImportKey":      {`{"name": "other.key"}`, "spec.existingKey"},
	"RetireIdentity": {`{"name": "farm-0.k8s.key"}`, "delete that resource"},
	"ExportIdentity": {`{"identity": "farm-0.k8s.key"}`, "delete that resource"},
	"SetUnits":       {`{"identities": ["farm-*"], "units": 4, "dry_run": true}`, "spec.units"},
	"InitializeData": {`{"identity": "farm-0.k8s", "units": 4}`, "spec.units"},
	"SetSchedule":    {`{"identities": ["*"], "schedule": "auto"}`, "spec.schedule"},
	"SetTags":        {`{"identities": ["farm-*"], "tags": {"a": "b"}}`, "kubectl label"},
	"SetCoinbase":    {fmt.Sprintf(`{"identity": "%x"}`, sha256.Sum256(nil)), "spec.coinbase"},
}

// commands are the methods that change nothing that a resource declares.
var commands = []string{
	"StartSmeshing", "StopSmeshing", "CheckData", "DrainDisk", "MoveIdentities", "AddDisk", "ReplaceDisk", "PruneData",
	"ForgetDisk", "InviteWorker", "RevokeWorker", "AdmitWorker", "ListWorkers", "SetLogLevel", "TestWebhook",
	"ListActions", "CreateBackup", "ConfirmDeparture", "SaveKeys", "ReportGPUShortage",
}

func withOperator(cfg *apigateway.Config) { cfg.KubernetesOperator = true }

func (g *gateway) act(t *testing.T, name, request string) *status.Status {
	m := lookup(t, "smeshery.v1.ActionService."+name)
	in := decode(t, json.RawMessage(request), m.request())
	return status.Convert(g.conn.Invoke(t.Context(), m.path, in, m.response()))
}

func TestOwnership_IsDecidedForEveryAction(t *testing.T) {
	for _, m := range pb.ActionService_ServiceDesc.Methods {
		_, isOwned := ownedActions[m.MethodName]
		require.NotEqual(t, isOwned, slices.Contains(commands, m.MethodName), m.MethodName)
	}
}

func TestOwnership_RefusesWhatAResourceOwns(t *testing.T) {
	t.Parallel()
	managed := visit(t, nil, settings.Console{Auth: "forwarded"}, withOperator)
	managed.addIdentity("farm-0.k8s.key")
	plain := visit(t, managed.gateway, settings.Console{Auth: "forwarded"})

	for name, action := range ownedActions {
		refusal := managed.act(t, name, action.request)
		require.Equal(t, codes.FailedPrecondition, refusal.Code(), "%s: %s", name, refusal)
		require.Contains(t, refusal.Message(), action.field, name)
		require.NotContains(t, plain.act(t, name, action.request).Message(), "Kubernetes", name)
	}
	once := managed.act(t, "InitializeData", `{"identity": "farm-0.k8s.key"}`)
	require.Contains(t, once.Message(), unaudited, "it gets as far as the audit, which this test lacks")

	for page, forms := range map[string][]string{
		"/actions":                   {"add-identities", "fill-disk", "schedule"},
		"/identities":                {"add-identities"},
		"/identities/farm-0.k8s.key": {"coinbase"},
	} {
		response, body := managed.send("GET " + page)
		require.Equal(t, 200, response.StatusCode)
		for _, form := range forms {
			plain.expect(200, "/actions/"+form, "GET "+page)
			require.NotContains(t, body, "/actions/"+form, page)
		}
	}
	managed.expect(404, "no action", "GET /actions/fill-disk")
	managed.expect(200, "/actions/drain", "GET /actions")
}

func TestOwnership_LeavesOtherIdentitiesToCommands(t *testing.T) {
	t.Parallel()
	v := visit(t, nil, settings.Console{Auth: "forwarded"}, withOperator)
	v.addIdentity("local.key")
	require.Contains(t, v.act(t, "SetCoinbase", `{"identity": "local.key"}`).Message(), unaudited)
	v.expect(200, "/actions/coinbase", "GET /identities/local.key")
}
