package apigateway_test

import (
	"testing"

	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/smeshery/smeshery/services/api-gateway/internal/node"
)

func TestFailed_HidesWhereTheDatabaseIs(t *testing.T) {
	t.Parallel()
	_, err := pgconn.Connect(t.Context(), "host=/private user=private")
	require.ErrorContains(t, err, "private")

	answer := status.Convert(node.Failed(err))
	require.Equal(t, codes.Internal, answer.Code())
	require.NotContains(t, answer.Message(), "private")
}
