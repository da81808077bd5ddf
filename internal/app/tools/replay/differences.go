package replay

import (
	"fmt"
	"sync"

	"github.com/smeshery/smeshery/internal/app/tools/source"
)

// Difference is a value that differs between the source and the target.
type Difference struct {
	// Object names the object, Field the value.
	Object string `json:"object"`
	Field  string `json:"field"`
	// Place is the file and line, or table, of the source.
	Place string `json:"place"`
	// Here is the target's value, There the source's.
	Here  string `json:"here"`
	There string `json:"there"`
}

func (d Difference) String() string {
	return fmt.Sprintf("%s (%s): %s is %s here and %s there", d.Object, d.Place, d.Field, d.Here, d.There)
}

// maxListed is the most differences that are listed; all are counted.
const maxListed = 20

// Differences counts differences. It is safe for concurrent use.
type Differences struct {
	mu    sync.Mutex
	count int
	first []Difference
	// byField counts by kind of object and field.
	byField map[string]int
	notify  func(Difference)
}

func (d *Differences) add(kind source.Kind, diff Difference) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.count++
	if d.byField == nil {
		d.byField = make(map[string]int)
	}
	d.byField[string(kind)+"."+diff.Field]++
	if len(d.first) < maxListed {
		d.first = append(d.first, diff)
		d.notify(diff)
	}
}

// comparison compares the fields of one object.
type comparison struct {
	found *Differences
	kind  source.Kind
	name  string
	place source.Place
}

// same compares one field.
func same[T comparable](c *comparison, field string, here, there T) {
	if here != there {
		c.differ(field, here, there)
	}
}

// sameOptional compares a field that may be absent on both sides.
func sameOptional[T comparable](c *comparison, field string, here, there *T) {
	if here == nil && there == nil {
		return
	}
	if here == nil || there == nil || *here != *there {
		c.differ(field, orNone(here), orNone(there))
	}
}

func orNone[T any](v *T) any {
	if v == nil {
		return "none"
	}
	return *v
}

func (c *comparison) differ(field string, here, there any) {
	c.found.add(c.kind, Difference{
		Object: c.name, Field: field, Place: c.place.String(), Here: short(here), There: short(there),
	})
}

// short formats a value, truncated to 160 characters.
func short(v any) string {
	s := fmt.Sprint(v)
	if b, ok := v.([]byte); ok {
		s = fmt.Sprintf("%x", b)
	}
	if len(s) > 160 {
		s = s[:160] + "…"
	}
	return s
}
