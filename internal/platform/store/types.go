package store

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"reflect"

	"github.com/jackc/pgx/v5/pgtype"

	"github.com/smeshery/smeshery/pkg/codec"
)

// registerTypes teaches a connection the types of the protocol. They are recognized by their form, so that they need
// no methods for the database, and a new id needs no entry here.
func registerTypes(m *pgtype.Map) {
	for array, t := range map[uint32]*pgtype.Type{
		pgtype.ByteaArrayOID: {Name: "bytea", OID: pgtype.ByteaOID, Codec: byteaCodec{}},
		pgtype.Int8ArrayOID:  {Name: "int8", OID: pgtype.Int8OID, Codec: bigintCodec{}},
	} {
		m.RegisterType(t)
		m.RegisterType(&pgtype.Type{Name: "_" + t.Name, OID: array, Codec: &pgtype.ArrayCodec{ElementType: t}})
	}
}

type encodePlan func(value any, buf []byte) ([]byte, error)

func (p encodePlan) Encode(value any, buf []byte) ([]byte, error) { return p(value, buf) }

type scanPlan func(src []byte, target any) error

func (p scanPlan) Scan(src []byte, target any) error { return p(src, target) }

// pointee returns the type that a target points to; the type any if it is no pointer.
func pointee(target any) reflect.Type {
	if t := reflect.TypeOf(target); t != nil && t.Kind() == reflect.Pointer {
		return t.Elem()
	}
	return reflect.TypeFor[any]()
}

// byteaCodec adds ids, which are arrays of bytes, and the decoding of the protocol's objects.
type byteaCodec struct{ pgtype.ByteaCodec }

func isID(t reflect.Type) bool {
	return t != nil && t.Kind() == reflect.Array && t.Elem() == reflect.TypeFor[byte]()
}

func (c byteaCodec) PlanEncode(m *pgtype.Map, oid uint32, format int16, value any) pgtype.EncodePlan {
	if !isID(reflect.TypeOf(value)) {
		return c.ByteaCodec.PlanEncode(m, oid, format, value)
	}
	// A plan belongs to one connection, so it can reuse a buffer.
	var raw any = make([]byte, reflect.TypeOf(value).Len())
	plan := c.ByteaCodec.PlanEncode(m, oid, format, raw)
	return encodePlan(func(id any, buf []byte) ([]byte, error) {
		reflect.Copy(reflect.ValueOf(raw), reflect.ValueOf(id))
		return plan.Encode(raw, buf)
	})
}

func (c byteaCodec) PlanScan(m *pgtype.Map, oid uint32, format int16, target any) pgtype.ScanPlan {
	switch _, encoded := target.(codec.Serializer); {
	case format != pgtype.BinaryFormatCode:
	case isID(pointee(target)):
		return scanPlan(scanID)
	case encoded:
		return scanPlan(scanObject)
	}
	return c.ByteaCodec.PlanScan(m, oid, format, target)
}

func scanID(src []byte, target any) error {
	id := reflect.ValueOf(target).Elem().Bytes()
	if src != nil && len(src) != len(id) {
		return fmt.Errorf("expected %d bytes, got %d", len(id), len(src))
	}
	clear(id[copy(id, src):])
	return nil
}

// scanObject decodes a copy, because the connection reuses src.
func scanObject(src []byte, target any) error {
	return codec.Decode(bytes.Clone(src), target.(codec.Serializer))
}

// bigintCodec stores the bits of unsigned numbers, since weights, nonces and amounts use all 64.
type bigintCodec struct{ pgtype.Int8Codec }

func (c bigintCodec) PlanEncode(m *pgtype.Map, oid uint32, format int16, value any) pgtype.EncodePlan {
	if format != pgtype.BinaryFormatCode || !reflect.ValueOf(value).CanUint() {
		return c.Int8Codec.PlanEncode(m, oid, format, value)
	}
	return encodePlan(func(n any, buf []byte) ([]byte, error) {
		return binary.BigEndian.AppendUint64(buf, reflect.ValueOf(n).Uint()), nil
	})
}

func (c bigintCodec) PlanScan(m *pgtype.Map, oid uint32, format int16, target any) pgtype.ScanPlan {
	if format != pgtype.BinaryFormatCode || !reflect.Zero(pointee(target)).CanUint() {
		return c.Int8Codec.PlanScan(m, oid, format, target)
	}
	return scanPlan(scanUnsigned)
}

func scanUnsigned(src []byte, target any) error {
	var raw [8]byte
	copy(raw[:], src)
	n := binary.BigEndian.Uint64(raw[:])
	to := reflect.ValueOf(target).Elem()
	if to.OverflowUint(n) {
		return fmt.Errorf("%d does not fit into %s", int64(n), to.Type())
	}
	to.SetUint(n)
	return nil
}
