package bus

import (
	"net"

	natsd "github.com/nats-io/nats-server/v2/server"
)

// natsServer is the part of the library's Server that this package uses.
//
// It is an interface to keep builds short. The library's struct has many fields of generic types, whose methods Go
// would compile again in each package that imports this one.
type natsServer interface {
	InProcessConn() (net.Conn, error)
	ReloadOptions(*natsd.Options) error
	Shutdown()
	WaitForShutdown()

	Errorf(format string, args ...any)
}
