package poet

import "net"

// Addr is the HTTP address; nil before the service listens.
func (s *Service) Addr() *net.TCPAddr { return s.addr.Load() }

// RPCAddr is the gRPC address; nil before the service listens, or if it is disabled.
func (s *Service) RPCAddr() *net.TCPAddr { return s.rpcAddr.Load() }

// ConfigAddr is the address for operators; nil before the service listens, or if it is
// disabled.
func (s *Service) ConfigAddr() *net.TCPAddr { return s.confAddr.Load() }
