package heap

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

const (
	// defaultPercent is Go's.
	defaultPercent = 100
	// minGarbage is what may always accumulate, up to four times the live heap. It keeps collections rare.
	minGarbage = 64 << 20
)

// Tune sets the collector's percentage after each collection, for the rest of the process. It does
// nothing if the variable GOGC is set.
func Tune() {
	if os.Getenv("GOGC") == "" {
		afterCollection(defaultPercent)
	}
}

// afterCollection calls adjust when the next collection has found an object unreachable. So an idle
// process has no timer for this.
func afterCollection(current int) {
	runtime.AddCleanup(new(*byte), adjust, current) // with a pointer, it shares no memory with others
}

func adjust(current int) {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/heap:bytes"}}
	metrics.Read(samples)
	next := percent(samples[0].Value.Uint64(), samples[1].Value.Uint64())
	if next != current {
		debug.SetGCPercent(next)
	}
	afterCollection(next)
}

// percent allows half as much garbage as a collection has to read, so that its cost for each
// allocated byte is at most twice the default's.
func percent(live, scanned uint64) int {
	garbage := max(scanned/2, minGarbage)
	if garbage >= live {
		return int(garbage * 100 / max(live, minGarbage/4))
	}
	return int(garbage*100/live) + 1
}
