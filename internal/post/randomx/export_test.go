package randomx

// Flags returns the flags in use, after fallbacks.
func (h *Hasher) Flags() Flags { return h.flags }

// Open reports whether a Hasher is open and uses memory.
func (l *Lazy) Open() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.light != nil || l.fast != nil
}
