package cpu

import "github.com/smeshery/smeshery/internal/platform/actor"

// Cores has the numbers of the cores that threads are pinned to. Without any, the kernel chooses.
type Cores []int

// Pin binds the calling goroutine, which is thread number i of its work, to a core until it ends.
// Errors of the kernel are ignored; Validate reports them beforehand.
func (c Cores) Pin(i int) {
	if len(c) > 0 {
		_ = pin(c[i%len(c)])
	}
}

// Validate returns an error if threads cannot be pinned to one of the cores.
func (c Cores) Validate() error {
	for _, core := range c {
		var thread actor.Group
		thread.Go(func() error { return pin(core) })
		if err := thread.Wait(); err != nil {
			return err
		}
	}
	return nil
}
