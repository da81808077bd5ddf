package fetching

// LimitDisk sets the size of the files of all peers' sets. Call it before the first fetch.
func (f *Fetcher) LimitDisk(size int64) { f.disk.limit = size }
