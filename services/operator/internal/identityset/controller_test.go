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
