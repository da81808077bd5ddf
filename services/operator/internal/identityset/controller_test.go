package identityset

import (
	"testing"

	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	api "github.com/smeshery/smeshery/services/operator/api/v1alpha1"
)

func TestSum_NamesTheFirstProblem(t *testing.T) {
	members := make(map[string]*api.Identity)
	for name, reason := range map[string]string{
		"b": "DataUnavailable", "c": "TaskFailed", "d": "NotPlaced",
	} {
		members[name] = &api.Identity{
			Status: api.IdentityStatus{
				Conditions: []metav1.Condition{{Type: api.Ready, Reason: reason, Message: reason}},
			},
		}
	}
	require.EqualError(t, summarizeMembers(new(api.IdentitySet), members),
		"3 of 3 identities are not ready; b: DataUnavailable")
}

func TestHasOwnCoinbase(t *testing.T) {
	const ofSet = "new"
	for name, c := range map[string]struct {
		coinbase        string
		annotations     map[string]string
		isOrphan, isOwn bool
	}{
		"patched":                 {"own", map[string]string{api.SetCoinbase: "new"}, false, true},
		"set has changed":         {"old", map[string]string{api.SetCoinbase: "old"}, false, false},
		"own, and now the set's":  {"new", map[string]string{api.SetCoinbase: ""}, false, true},
		"removed":                 {"", map[string]string{api.SetCoinbase: ""}, false, false},
		"from release 0.4.0":      {"old", nil, false, false},
		"restored":                {"NEW", nil, true, false},
		"restored with its own":   {"own", nil, true, true},
		"orphan of a deleted set": {"old", map[string]string{api.SetCoinbase: "old"}, true, false},
	} {
		member := &api.Identity{Spec: api.IdentitySpec{Coinbase: c.coinbase}}
		member.Annotations = c.annotations
		if !c.isOrphan {
			member.OwnerReferences = owners(new(api.IdentitySet))
		}
		require.Equal(t, c.isOwn, hasOwnCoinbase(member, ofSet), name)
	}
}
