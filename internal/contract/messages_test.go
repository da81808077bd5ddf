package contract_test

import (
	"io/fs"
	"math"
	"os"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/bufbuild/protocompile"
	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/dynamicpb"

	"github.com/smeshery/smeshery/internal/contract/protobuf"
)

// schema returns the types of api/bus/v1 for Google's implementation of protobuf.
func schema(t *testing.T) *dynamicpb.Types {
	const root = "../../api"
	sources, err := fs.Glob(os.DirFS(root), "bus/v1/*.proto")
	require.NoError(t, err)
	compiler := protocompile.Compiler{
		Resolver: protocompile.WithStandardImports(&protocompile.SourceResolver{ImportPaths: []string{root}}),
	}
	compiled, err := compiler.Compile(t.Context(), sources...)
	require.NoError(t, err)
	var files protoregistry.Files
	for _, file := range compiled {
		require.NoError(t, files.RegisterFile(file))
	}
	return dynamicpb.NewTypes(&files)
}

func empty(name string) protobuf.Message {
	return reflect.New(reflect.TypeOf(messages[name]).Elem()).Interface().(protobuf.Message)
}

// full returns a message in which no field is zero, and neighbours differ.
func full(name string) protobuf.Message {
	m := empty(name)
	fill(reflect.ValueOf(m).Elem(), new(uint64))
	return m
}

func fill(v reflect.Value, counter *uint64) {
	*counter++
	n := *counter%200 + 1
	switch v.Kind() {
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Uint8, reflect.Uint16, reflect.Uint32, reflect.Uint64:
		v.SetUint(math.MaxUint64>>(64-v.Type().Bits()) - n)
	case reflect.Int64:
		v.SetInt(-int64(n) * 1_000_000_007)
	case reflect.Float64:
		v.SetFloat(float64(n) / 3)
	case reflect.String:
		v.SetString("é" + string(rune('a'+n)))
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		fill(v.Elem(), counter)
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 3, 3))
		fallthrough
	case reflect.Array:
		for i := range v.Len() {
			fill(v.Index(i), counter)
		}
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
		for _, key := range []string{"c", "a", "b"} {
			value := reflect.New(v.Type().Elem()).Elem()
			fill(value, counter)
			v.SetMapIndex(reflect.ValueOf(key), value)
		}
	case reflect.Struct:
		if at, ok := v.Addr().Interface().(*time.Time); ok {
			*at = time.Unix(1e9+int64(n), int64(n)).UTC()
			return
		}
		for _, field := range v.Fields() {
			fill(field, counter)
		}
	}
}

// walk visits m and all messages of api/bus/v1 in it.
func walk(m protoreflect.Message, visit func(protoreflect.Message)) {
	if m.Descriptor().ParentFile().Package() != "bus.v1" {
		return
	}
	visit(m)
	m.Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		switch {
		case f.IsMap() && f.MapValue().Message() != nil:
			v.Map().Range(func(_ protoreflect.MapKey, v protoreflect.Value) bool {
				walk(v.Message(), visit)
				return true
			})
		case f.IsMap() || f.Message() == nil:
		case f.IsList():
			for i := range v.List().Len() {
				walk(v.List().Get(i).Message(), visit)
			}
		default:
			walk(v.Message(), visit)
		}
		return true
	})
}

// eachMessage calls test with a full message of each type, and with what Google's decoder reads from its bytes.
func eachMessage(t *testing.T, test func(t *testing.T, name string, ours protobuf.Message, theirs proto.Message)) {
	types := schema(t)
	for name := range messages {
		t.Run(name, func(t *testing.T) {
			declared, err := types.FindMessageByName(protoreflect.FullName("bus.v1." + name))
			require.NoError(t, err)
			ours, theirs := full(name), declared.New().Interface()
			require.NoError(t, proto.Unmarshal(protobuf.MustMarshal(ours), theirs))
			test(t, name, ours, theirs)
		})
	}
}

func TestMessages_MatchTheSchema(t *testing.T) {
	eachMessage(t, func(t *testing.T, name string, ours protobuf.Message, theirs proto.Message) {
		walk(theirs.ProtoReflect(), func(m protoreflect.Message) {
			require.Empty(t, m.GetUnknown())
			for i, fields := 0, m.Descriptor().Fields(); i < fields.Len(); i++ {
				require.True(t, m.Has(fields.Get(i)), "%s is not encoded", fields.Get(i).FullName())
			}
		})
		b, err := proto.Marshal(theirs)
		require.NoError(t, err)
		again := empty(name)
		require.NoError(t, protobuf.Unmarshal(b, again))
		require.Equal(t, ours, again)
	})
}

// A stored message may have fields that were removed since, of every wire type, in every message in a message.
func TestMessages_UnknownFieldsAreIgnored(t *testing.T) {
	added := slices.Concat(
		protowire.AppendVarint(protowire.AppendTag(nil, 100, protowire.VarintType), 1),
		protowire.AppendString(protowire.AppendTag(nil, 101, protowire.BytesType), "\x08\x01"),
		protowire.AppendFixed32(protowire.AppendTag(nil, 102, protowire.Fixed32Type), 1),
		protowire.AppendFixed64(protowire.AppendTag(nil, 103, protowire.Fixed64Type), 1),
	)
	eachMessage(t, func(t *testing.T, name string, ours protobuf.Message, theirs proto.Message) {
		walk(theirs.ProtoReflect(), func(m protoreflect.Message) { m.SetUnknown(added) })
		b, err := proto.Marshal(theirs)
		require.NoError(t, err)
		older := empty(name)
		require.NoError(t, protobuf.Unmarshal(append(slices.Clone(added), b...), older))
		require.Equal(t, ours, older)
	})
}

// An older release has stored only some of the fields.
func TestMessages_MissingFieldsAreZero(t *testing.T) {
	for name := range messages {
		m := full(name)
		require.NoError(t, protobuf.Unmarshal(nil, m))
		require.Equal(t, empty(name), m)
	}
}
