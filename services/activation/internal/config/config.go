package config

import (
	"time"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/settings"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/internal/platform/lease"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/network"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/activation/internal/scheduler/postservice"
)

// Config is the service's configuration.
type Config struct {
	// Network has the network's parameters.
	Network network.Params
	// Live makes the service follow gossip: messages are ignored, and identities wait, until
	// the node is synced. A replay has nothing to follow.
	Live bool
	// Identities is a directory of key files; without it the service validates only and signs
	// nothing.
	Identities string
	// DatabaseDir is the directory of a Postgres that belongs to this node alone; empty for an external one. By it
	// the node notices that its data directory is a copy.
	DatabaseDir string
	// Bus names the NATS servers, usually by their address; empty for a node with a private Postgres. By it a replica
	// notices that it has left the others behind.
	Bus string
	// Seed chooses which labels of others' PoST proofs are verified. Peers must not know it, or
	// they could send proofs that are wrong elsewhere.
	Seed []byte
	lease.Process
	// Verifying has one worker for each core by default.
	settings.Verifying
	settings.Activation
	// Retention deletes the bodies of old ATXs. Validation needs only their derived columns, which stay.
	settings.Retention
	settings.Pruning
	// PostServices are the listeners for post-services on other machines.
	PostServices postservice.Config
	// WorkerTimeout is how long a post-worker may send no heartbeat before others may take its
	// tasks; default contract.WorkerTimeout.
	WorkerTimeout time.Duration
	// Schedules has the PoETs that identities register with; default the network's times without PoETs.
	Schedules schedule.Set
	// Coinbase receives the rewards of all identities.
	Coinbase wire.Address
	// Destinations describes the configured coinbase and backups, for the status.
	Destinations contract.Destinations
	// Off makes the supervised identity wait until an operator starts smeshing.
	Off bool
	// Units is the size of the identities of InitKeys; 0 is the network's minimum.
	Units uint32
	// WorkerListener admits workers that may outlive even a process with an ExclusiveID, and keep their tasks.
	WorkerListener WorkerListener
	// DataRoots are the directories below which operators may place that data, also over the API.
	// Post-workers check their own settings as well; empty allows all here.
	DataRoots postdata.Roots
	Poet      settings.PoetClient
	Certifier settings.CertifierClient
}

// WorkerListener configures the listener for the workers of other machines. An empty Address is off.
type WorkerListener struct {
	Address string
	// Advertised are the addresses for invitations, such as the address of a load balancer; optional.
	Advertised []string
	// Dir has the list of the workers, and the CA of their certificates.
	Dir string
	// Settings are the network's settings, as a file for the workers.
	Settings []byte
	// OwnWorker is the name of the worker in the node's process, which no other worker may have.
	OwnWorker string
	// OwnWorkerCopies is set if that worker exchanges labels with others, for which it needs a certificate.
	OwnWorkerCopies bool
}
