package simulation

import (
	"reflect"
	"slices"
	"strings"
)

// size returns the number of elements of all maps and slices that a value refers to, without those
// of the simulation itself.
func size(root any) int {
	c := counter{seen: make(map[visit]bool)}
	c.add(reflect.ValueOf(root))
	return c.elements
}

// uncounted are the prefixes of types whose values are not counted: tables, what has a constant size and
// would hide a growth, and two caches that have a fixed limit which no simulation reaches.
var uncounted = []string{
	"simulation.", "consensustest.", "context.", "bus.", "prometheus.Desc", "prometheus.MetricVec",
	"io_prometheus_client.", "engine.proofCache", "engine.weights",
}

type counter struct {
	seen     map[visit]bool
	elements int
}

// visit is a value that was counted.
type visit struct {
	typeOf reflect.Type
	at     uintptr
}

func (c *counter) add(v reflect.Value) {
	if !v.IsValid() {
		return
	}
	name := v.Type().String()
	if slices.ContainsFunc(uncounted, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
		return
	}
	if strings.HasPrefix(name, "atomic.Pointer[") { // its first field has only the type
		v = reflect.NewAt(v.Field(0).Type().Elem().Elem(), v.FieldByName("v").UnsafePointer())
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Map, reflect.Slice:
		if v.IsNil() || c.seen[visit{v.Type(), v.Pointer()}] {
			return
		}
		c.seen[visit{v.Type(), v.Pointer()}] = true
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		c.add(v.Elem())
	case reflect.Struct:
		for i := range v.NumField() {
			c.add(v.Field(i))
		}
	case reflect.Map:
		c.elements += v.Len()
		for entries := v.MapRange(); entries.Next(); {
			c.add(entries.Value())
		}
	case reflect.Slice, reflect.Array:
		c.elements += v.Len()
		if flat(v.Type().Elem()) {
			return
		}
		for i := range v.Len() {
			c.add(v.Index(i))
		}
	}
}

// flat reports whether values of a type refer to no others.
func flat(t reflect.Type) bool {
	switch t.Kind() {
	case reflect.Struct, reflect.Pointer, reflect.Interface, reflect.Map, reflect.Slice, reflect.String, reflect.Func:
		return false
	case reflect.Array:
		return flat(t.Elem())
	}
	return true
}
