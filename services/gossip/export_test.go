package gossip

import "time"

// SetAckWait sets for how long a service that does not run yet may keep a local message.
func (s *Service) SetAckWait(d time.Duration) { s.ackWait = d }
