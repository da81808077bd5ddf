package node

// Services returns the names of all services of a live node.
func Services() []string {
	var out []string
	for _, m := range live() {
		out = append(out, m.name)
	}
	return out
}
