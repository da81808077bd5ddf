package main

import (
	"cmp"
	"fmt"
	"strings"

	"google.golang.org/protobuf/reflect/protoreflect"
)

// field is the Go code of a field: its type in the struct, and its line in the method Fields.
type field struct{ goType, call string }

// value is the Go code of the values of a field: their type, and the protobuf.Value for them.
type value struct{ goType, code string }

// builtin has the types of protobuf that can be used, by their names.
var builtin = map[string]value{
	"bool":   {"bool", "protobuf.Bool"},
	"uint32": {"uint32", "protobuf.Uint"},
	"uint64": {"uint64", "protobuf.Uint"},
	"int64":  {"int64", "protobuf.Int"},
	"double": {"float64", "protobuf.Double"},
	"string": {"string", "protobuf.String"},
	"bytes":  {"[]byte", "protobuf.Bytes"},

	"google.protobuf.Timestamp": {"time.Time", "protobuf.Time"},
	"google.protobuf.Duration":  {"time.Duration", "protobuf.Duration"},
}

func (f *file) field(d protoreflect.FieldDescriptor) field {
	description := fmt.Sprintf("Number: %d, Name: %q", d.Number(), d.Name())
	if limit := option(d, "max_len"); limit != "" {
		description += ", MaxLen: " + limit
	}
	if limit := option(d, "max_count"); limit != "" {
		description += ", MaxCount: " + limit
	} else if d.Cardinality() == protoreflect.Repeated || option(d, "go_ids") != "" {
		f.fail(d, "a list needs the option max_count")
	}
	shape := "Single"
	prefix := ""
	of := d
	switch {
	case d.IsMap():
		shape = "Map"
		prefix = "map[" + d.MapKey().Kind().String() + "]"
		of = d.MapValue()
	case d.IsPacked():
		shape = "Packed"
		prefix = "[]"
	case d.IsList():
		shape = "Repeated"
		prefix = "[]"
	case d.HasOptionalKeyword():
		shape = "Optional"
		prefix = "*"
	case d.ContainingOneof() != nil:
		f.fail(d, "oneof is not supported; use optional fields")
	}
	v := f.value(of)
	call := fmt.Sprintf("protobuf.%s(c, protobuf.Field{%s}, &m.%s", shape, description, goName(d))
	if !d.IsPacked() {
		call += ", " + v.code
	}
	return field{prefix + v.goType, call + ")"}
}

func (f *file) value(d protoreflect.FieldDescriptor) value {
	name := d.Kind().String()
	if m := d.Message(); m != nil {
		name = string(m.FullName())
	}
	v, ok := builtin[name]
	switch id, ids, object := option(d, "go_id"), option(d, "go_ids"), option(d, "go_object"); {
	case id+ids+object != "" && name != "bytes":
		f.fail(d, "go_id, go_ids and go_object need the type bytes")
	case id != "":
		return value{id, "protobuf.ID"}
	case ids != "":
		return value{"[]" + ids, "protobuf.IDs"}
	case object != "":
		return value{object, "protobuf.Object"}
	case ok:
		return value{cmp.Or(option(d, "go_type"), v.goType), v.code}
	case d.Enum() != nil:
		return value{string(d.Enum().Name()), "protobuf.Uint"}
	case d.Message() != nil:
		return value{string(d.Message().Name()), "protobuf.Nested"}
	default:
		f.fail(d, "type "+name+" is not supported")
	}
	return v
}

// initialisms are the words that Go does not write with only one capital.
var initialisms = map[string]string{
	"atx": "ATX", "atxs": "ATXs", "dht": "DHT", "gpu": "GPU", "hrp": "HRP", "id": "ID", "ids": "IDs",
	"nat": "NAT", "tcp": "TCP", "udp": "UDP", "url": "URL", "vrf": "VRF",
}

func goName(d protoreflect.FieldDescriptor) string {
	var name strings.Builder
	for word := range strings.SplitSeq(string(d.Name()), "_") {
		name.WriteString(cmp.Or(initialisms[word], strings.ToUpper(word[:1])+word[1:]))
	}
	return name.String()
}
