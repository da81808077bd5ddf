package catchup

// Agreements returns the number of cached agreements.
func (f *ForkFinder) Agreements() int { return len(f.agreements) }
