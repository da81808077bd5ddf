package outbox

// InBatches sets how many rows are published at a time.
func (r *Relay) InBatches(n int) *Relay {
	r.batch = n
	return r
}
