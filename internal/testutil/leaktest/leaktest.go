package leaktest

import (
	"fmt"
	"os"
	"testing"
	"time"

	"go.uber.org/goleak"
)

// patience is the time that goroutines have for ending. Libraries do not wait for theirs when they are closed.
const patience = 30 * time.Second

// lasting are the functions of goroutines that no caller can stop.
var lasting = []string{
	// The first test program starts the server of storetest, which outlives it.
	"github.com/smeshery/smeshery/internal/platform/store/postgres.(*Server).launch.func2",
	// libp2p starts one for the process at the first scrape.
	"github.com/libp2p/go-libp2p/p2p/transport/tcp.(*aggregatingCollector).cron",
	// Closing a log file does not end its goroutine.
	"gopkg.in/natefinch/lumberjack%2ev2.(*Logger).millRun",
	// A NATS server that shuts down does not always stop its clock.
	"github.com/nats-io/nats-server/v2/server/ats.Register.func1",
}

// Main runs the tests and exits. If they pass, it prints the stacks of the goroutines that remain, and fails for them.
func Main(m *testing.M) {
	ignored := []goleak.Option{goleak.IgnoreCurrent()} // started by the initialization of a library
	for _, function := range lasting {
		ignored = append(ignored, goleak.IgnoreAnyFunction(function))
	}
	if code := m.Run(); code != 0 {
		os.Exit(code)
	}
	for deadline := time.Now().Add(patience); ; {
		err := goleak.Find(ignored...) // it polls for half a second
		if err == nil {
			os.Exit(0)
		}
		if time.Now().After(deadline) {
			fmt.Fprintln(os.Stderr, "the tests have leaked goroutines:", err)
			os.Exit(1)
		}
	}
}
