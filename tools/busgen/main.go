// Busgen generates the Go types of the messages in api/bus/v1 (docs/design/services.md). `go generate` runs it in
// internal/contract; api/bus/v1/options.proto describes what it understands.
package main

import (
	"fmt"
	"log"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protodesc"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/descriptorpb"
	"google.golang.org/protobuf/types/dynamicpb"
)

const api = "../../api/"

func main() {
	if err := run(); err != nil {
		log.Fatal("busgen: ", err)
	}
}

func run() error {
	sources, err := filepath.Glob(api + "bus/v1/*.proto")
	if err != nil {
		return err
	}
	files, err := compile(sources)
	if err != nil {
		return err
	}
	all := &file{pkg: "contract_test"}
	all.printf("// messages has all messages, by their names in package bus.v1.")
	all.printf("var messages = map[string]protobuf.Message{")
	for _, source := range sources {
		d, err := files.FindFileByPath(strings.TrimPrefix(source, api))
		if err != nil {
			return err
		}
		name := strings.TrimSuffix(filepath.Base(source), ".proto")
		f := &file{pkg: "contract"}
		path := name + ".pb.go"
		if name == "events" {
			f.pkg = "events"
			path = "events/" + path
		}
		f.declarations(d)
		if f.body.Len() == 0 {
			continue
		}
		if err := f.write(path, "api/"+d.Path()); err != nil {
			return err
		}
		for _, m := range each(d.Messages()) {
			all.printf("%q: new(%s.%[1]s),", m.Name(), f.pkg)
		}
	}
	all.printf("}")
	return all.write("messages.pb_test.go", "api/bus/v1")
}

// compile has protoc parse the sources.
func compile(sources []string) (*protoregistry.Files, error) {
	args := []string{"-I", api, "--include_imports", "--include_source_info", "-o", "/dev/stdout"}
	protoc := exec.Command("protoc", append(args, sources...)...) //nolint:noctx // a generator ends with its children
	protoc.Stderr = os.Stderr
	out, err := protoc.Output()
	if err != nil {
		return nil, fmt.Errorf("protoc: %w", err)
	}
	// The first pass finds the definitions of the options, and the second one decodes them.
	files := new(protoregistry.Files)
	for range 2 {
		var set descriptorpb.FileDescriptorSet
		if err := (proto.UnmarshalOptions{Resolver: dynamicpb.NewTypes(files)}).Unmarshal(out, &set); err != nil {
			return nil, err
		}
		if files, err = protodesc.NewFiles(&set); err != nil {
			return nil, err
		}
	}
	return files, nil
}

// option returns the value of one of the options in options.proto as text; empty if d does not have it.
func option(d protoreflect.Descriptor, name protoreflect.Name) (value string) {
	d.Options().ProtoReflect().Range(func(f protoreflect.FieldDescriptor, v protoreflect.Value) bool {
		if f.Name() == name {
			value = v.String()
		}
		return true
	})
	return value
}

// each returns a list of descriptors as a slice.
func each[T any](list interface {
	Len() int
	Get(int) T
}) []T {
	out := make([]T, list.Len())
	for i := range out {
		out[i] = list.Get(i)
	}
	return out
}
