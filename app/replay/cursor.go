package replay

import (
	"iter"
	"math"
)

// cursor reads rows one by one, and can peek at the next one.
type cursor[T any] struct {
	next    func() (T, error, bool)
	stop    func()
	head    T
	hasHead bool
	done    bool
}

func newCursor[T any](rows iter.Seq2[T, error]) *cursor[T] {
	next, stop := iter.Pull2(rows)
	return &cursor[T]{next: next, stop: stop}
}

// peek returns the next row without consuming it; nil after the last one.
func (c *cursor[T]) peek() (*T, error) {
	if c.done {
		return nil, nil
	}
	if !c.hasHead {
		row, err, ok := c.next()
		if !ok || err != nil {
			c.done = true
			return nil, err
		}
		c.head = row
		c.hasHead = true
	}
	return &c.head, nil
}

// read reads at most limit rows, up to the first one for which match returns false.
func (c *cursor[T]) read(limit int, match func(*T) bool) ([]T, error) {
	var out []T
	for len(out) < limit {
		row, err := c.peek()
		if err != nil {
			return nil, err
		}
		if row == nil || !match(row) {
			break
		}
		out = append(out, *row)
		c.hasHead = false
	}
	return out, nil
}

// all is read without a limit.
func (c *cursor[T]) all(match func(*T) bool) ([]T, error) {
	return c.read(math.MaxInt, match)
}

// batches is all, but passes the rows to a function, up to size at a time.
func (c *cursor[T]) batches(size int, match func(*T) bool, do func([]T) error) error {
	for {
		batch, err := c.read(size, match)
		if err != nil || len(batch) == 0 {
			return err
		}
		if err := do(batch); err != nil {
			return err
		}
	}
}

// skip is all, but drops the rows.
func (c *cursor[T]) skip(match func(*T) bool) error {
	return c.batches(batchSize, match, func([]T) error { return nil })
}

// open returns a cursor that is closed at the end of the replay.
func open[T any](r *run, rows iter.Seq2[T, error]) *cursor[T] {
	c := newCursor(rows)
	r.stops = append(r.stops, c.stop)
	return c
}
