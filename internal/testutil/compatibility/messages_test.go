//go:build history

package compatibility

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
)

// compile returns the definitions in a directory with a buf.yaml.
func compile(t *testing.T, dir string) *protoregistry.Files {
	t.Helper()
	buf := exec.CommandContext(t.Context(), "buf", "build", dir, "--as-file-descriptor-set", "-o", "-")
	buf.Stderr = os.Stderr
	out, err := buf.Output()
	require.NoError(t, err)
	var set descriptorpb.FileDescriptorSet
	require.NoError(t, proto.Unmarshal(out, &set))
	files, err := protodesc.NewFiles(&set)
	require.NoError(t, err)
	return files
}

func compileReleased(t *testing.T) *protoregistry.Files {
	t.Helper()
	dir, err := extract()
	require.NoError(t, err)
	return compile(t, dir+"/api")
}

// each returns a list of descriptors as a slice.
func each[T any](list interface {
	Len() int
	Get(int) T
}) (all []T) {
	for i := range list.Len() {
		all = append(all, list.Get(i))
	}
	return all
}

func typeOf(f protoreflect.FieldDescriptor) string {
	var name any = f.Kind()
	switch {
	case f.Message() != nil:
		name = f.Message().FullName()
	case f.Enum() != nil:
		name = f.Enum().FullName()
	}
	return fmt.Sprint(f.Cardinality(), " ", name)
}

// declarations are those of a file or of a message.
type declarations interface {
	Messages() protoreflect.MessageDescriptors
	Enums() protoreflect.EnumDescriptors
}

func (s surface) addMember(parent, member protoreflect.Descriptor, signature string) {
	s.offer(fmt.Sprintf("%s.%s %s", parent.FullName(), member.Name(), signature),
		fmt.Sprintf("%s.%s", parent.Name(), member.Name()), string(parent.Name()))
}

func (s surface) addDeclarations(in declarations) {
	for _, enum := range each(in.Enums()) {
		for _, value := range each(enum.Values()) {
			s.addMember(enum, value, fmt.Sprint("= ", value.Number()))
		}
	}
	for _, message := range each(in.Messages()) {
		for _, f := range each(message.Fields()) {
			signature := fmt.Sprintf("= %d (%s), in JSON %s", f.Number(), typeOf(f), f.JSONName())
			if oneof := f.ContainingOneof(); oneof != nil {
				signature += fmt.Sprint(", in oneof ", oneof.Name())
			}
			s.addMember(message, f, signature)
		}
		s.addDeclarations(message)
	}
}

func apiOf(files *protoregistry.Files) surface {
	s := newSurface()
	files.RangeFilesByPackage("smeshery.v1", func(file protoreflect.FileDescriptor) bool {
		s.addDeclarations(file)
		for _, service := range each(file.Services()) {
			for _, m := range each(service.Methods()) {
				s.addMember(service, m, fmt.Sprintf("(%s, stream %t) returns (%s, stream %t)",
					m.Input().Name(), m.IsStreamingClient(), m.Output().Name(), m.IsStreamingServer()))
			}
		}
		return true
	})
	return s
}

func TestAPI_StillExists(t *testing.T) {
	requireCompatible(t, apiOf(compileReleased(t)), apiOf(compile(t, root+"/api")))
}

// storedMessage matches the messages of the bus that rows have, beside those of events.proto.
var storedMessage = regexp.MustCompile(
	`^((Post\w+|K2Pow)(Input|Result)|PostData|Checksums|WorkerReport|Event|ProtocolObject)$`)

// misread lists the stored fields of a release that the definitions now would not read as they were written.
func misread(before, now *protoregistry.Files) (found []string) {
	before.RangeFilesByPackage("bus.v1", func(file protoreflect.FileDescriptor) bool {
		for _, old := range each(file.Messages()) {
			if file.Path() != "bus/v1/events.proto" && !storedMessage.MatchString(string(old.Name())) {
				continue
			}
			if current, err := now.FindDescriptorByName(old.FullName()); err == nil {
				found = append(found, misreadFields(old, current.(protoreflect.MessageDescriptor))...)
			}
		}
		return true
	})
	return found
}

func misreadFields(old, current protoreflect.MessageDescriptor) (found []string) {
	for _, was := range each(old.Fields()) {
		is := current.Fields().ByNumber(was.Number())
		switch {
		case current.ReservedRanges().Has(was.Number()):
		case is == nil, is.Kind() != was.Kind(), is.Cardinality() != was.Cardinality():
			found = append(found, string(was.FullName()))
		case was.Message() != nil:
			found = append(found, misreadFields(was.Message(), is.Message())...)
		}
	}
	return found
}

func TestStoredMessages_StayReadable(t *testing.T) {
	require.Empty(t, misread(compileReleased(t), compile(t, root+"/api")),
		"these fields are stored; keep their numbers and types, or reserve the numbers")
}

func TestMessages_FindsWhatBreaks(t *testing.T) {
	definitions := func(api, bus string) *protoregistry.Files {
		dir := t.TempDir()
		for name, text := range map[string]string{"smeshery": api, "bus": bus} {
			source := fmt.Appendf(nil, `syntax = "proto3"; package %s.v1; %s`, name, text)
			require.NoError(t, os.WriteFile(dir+"/"+name+".proto", source, 0o600))
		}
		return compile(t, dir)
	}
	before := definitions(
		`message Disk { string name = 1; uint32 size = 2; } service Node { rpc Get(Disk) returns (Disk); }`,
		`message PostData { Part part = 1; bool old = 2; } message Part { uint32 size = 1; bool gone = 2; }
		message Request { bool any = 1; }`)
	now := definitions(
		`message Disk { string name = 1; uint64 size = 2; bool new = 3; } service Node {}`,
		`message PostData { Part renamed = 1; reserved 2; } message Part { string size = 1; } message Request {}`)
	require.Equal(t, []string{
		"gone: smeshery.v1.Disk.size = 2 (optional uint32), in JSON size",
		"gone: smeshery.v1.Node.Get (Disk, stream false) returns (Disk, stream false)",
	}, unannounced(apiOf(now).breaks(apiOf(before)), nil))
	require.Equal(t, []string{"bus.v1.Part.size", "bus.v1.Part.gone"}, misread(before, now))
}
