package dialer

import (
	"net"
	"time"
)

// timeout is how long sent bytes may stay unacknowledged.
const timeout = 25 * time.Second

// New returns a dialer whose idle connections are probed, and whose busy ones end when
// nothing is acknowledged. Neither limits how long a peer may take for a reply.
func New() *net.Dialer {
	return &net.Dialer{
		Timeout:         30 * time.Second,
		KeepAliveConfig: net.KeepAliveConfig{Enable: true, Idle: 10 * time.Second, Interval: 5 * time.Second, Count: 3},
		ControlContext:  control,
	}
}
