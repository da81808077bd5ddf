package simulation

import (
	"reflect"
	"strings"
)

// size returns the number of elements of all maps and slices in the memory of a node, without those
// of the simulation itself.
func size(m *memory) int {
	c := counter{seen: make(map[visit]bool)}
	c.add(reflect.ValueOf(m).Elem())
	return c.elements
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
	switch v.Kind() {
	case reflect.Pointer, reflect.Map, reflect.Slice:
		if v.IsNil() || c.seen[visit{v.Type(), v.Pointer()}] {
			return
		}
		c.seen[visit{v.Type(), v.Pointer()}] = true
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		if inner := v.Elem(); inner.IsValid() && !strings.HasPrefix(inner.Type().String(), "simulation.") {
			c.add(inner)
		}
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
