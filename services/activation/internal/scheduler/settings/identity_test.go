package settings

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/smeshery/smeshery/internal/contract"
)

func TestSaveIdentity_InsertsAndUpdatesEachOption(t *testing.T) {
	options := argumentsOf(new(contract.IdentityOptions))
	delete(options, "schedule")
	for name := range options {
		require.Contains(t, statement("save_identity"), "@"+name)
		require.Contains(t, statement("save_identity"), name+" = excluded."+name)
	}
}
