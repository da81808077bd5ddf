package replay

import "iter"

// cursor reads rows one by one, and can peek at the next one.
type cursor[T any] struct {
	next func() (T, error, bool)
	stop func()
	head T
	full bool
	done bool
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
	if !c.full {
		row, err, ok := c.next()
		if !ok || err != nil {
			c.done = true
			return nil, err
		}
		c.head, c.full = row, true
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
		c.full = false
	}
	return out, nil
}

// all is read without a limit.
func (c *cursor[T]) all(match func(*T) bool) ([]T, error) {
	const unlimited = int(^uint(0) >> 1)
	return c.read(unlimited, match)
}
