package contract

import (
	"regexp"

	"github.com/smeshery/smeshery/pkg/wire"
)

// IdentityOptions are the settings of one identity. Zero values are those of the node.
type IdentityOptions struct {
	// Units is the size of new PoST data. Post-workers initialize the data of an identity with
	// units, whatever the name of its key file is.
	Units uint32 `json:"units,omitempty"`
	// Coinbase is for ATXs whose PoST proof is not stored yet.
	Coinbase *wire.Address `json:"coinbase,omitempty"`
	// Volume restricts new PoST data to post-workers with a volume of this name.
	Volume string `json:"volume,omitempty"`
}

// VolumePlace, followed by a volume's name, is the AnnounceRequest.Place of its workers on any
// machine. They initialize only identities with that IdentityOptions.Volume.
const VolumePlace = "volume/"

var volumeName = regexp.MustCompile(`^[a-z0-9.-]{0,253}$`)

// ValidVolume reports whether a volume may have the name; the empty one is no volume.
func ValidVolume(name string) bool { return volumeName.MatchString(name) }

// ConfigureIdentityRequest replaces all options of an identity.
type ConfigureIdentityRequest struct {
	Node    wire.NodeID     `json:"node"`
	Options IdentityOptions `json:"options"`
}

// ConfigureIdentity stores an identity's options for all replicas. An identity that waited for its
// post-service starts to initialize only if the called replica holds it. NotFound: the replica lacks
// the key. Conflict: initialization began with other units. A repeat changes nothing.
func ConfigureIdentity(replica string) Endpoint[ConfigureIdentityRequest, None] {
	return Endpoint[ConfigureIdentityRequest, None]{
		subject: "activation.identity.configure." + replica, owner: ActivationService,
		Request: asJSON[ConfigureIdentityRequest](1), Reply: none(),
	}
}
