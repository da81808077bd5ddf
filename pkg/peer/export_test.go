package peer

// Best returns at most n peers, the best first.
func (r *Ranking) Best(n int) []ID {
	order := r.Order()
	return order[:min(n, len(order))]
}
