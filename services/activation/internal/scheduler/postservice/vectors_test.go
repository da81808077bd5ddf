package postservice

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"

	"github.com/smeshery/smeshery/internal/testutil/vectors"
)

func TestMessages_Vectors(t *testing.T) {
	type message struct {
		Message protoreflect.FullName
		Bytes   vectors.Hex
		JSON    json.RawMessage
	}
	vectors.Run(t, "post/post_service_messages", func(t *testing.T, c message) {
		kind, err := protoregistry.GlobalTypes.FindMessageByName(c.Message)
		require.NoError(t, err)
		want, got := kind.New().Interface(), kind.New().Interface()
		require.NoError(t, protojson.Unmarshal(c.JSON, want))
		encoded, err := proto.MarshalOptions{Deterministic: true}.Marshal(want)
		require.NoError(t, err)
		require.Equal(t, string(c.Bytes), string(encoded))
		require.NoError(t, proto.Unmarshal(c.Bytes, got))
		require.True(t, proto.Equal(want, got), "%v", got)
	})
}
