package slicesx

// Map returns the result of f for each item. It passes pointers, so that large items are not copied. The result is
// never nil, because a statement would get NULL in place of an empty array.
func Map[T, V any](items []T, f func(*T) V) []V {
	out := make([]V, len(items))
	for i := range items {
		out[i] = f(&items[i])
	}
	return out
}

// TrueFirst is a comparison that sorts true before false.
func TrueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}
