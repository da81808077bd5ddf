package contract

import "regexp"

// VolumePlace, followed by a volume's name, is the AnnounceRequest.Place of its workers on any
// machine. They initialize only identities with that IdentityOptions.Volume.
const VolumePlace = "volume/"

var volumeName = regexp.MustCompile(`^[a-z0-9.-]{0,253}$`)

// ValidVolume reports whether a volume may have the name; the empty one is no volume.
func ValidVolume(name string) bool { return volumeName.MatchString(name) }

// ConfigureIdentity stores an identity's options for all replicas. An identity that waited for its
// post-service starts to initialize only if the called replica holds it. NotFound: the replica lacks
// the key. Conflict: initialization began with other units. A repeat changes nothing.
func ConfigureIdentity(replica string) Endpoint[ConfigureIdentityRequest, None] {
	return Endpoint[ConfigureIdentityRequest, None]{
		subject: "activation.identity.configure." + replica, owner: ActivationService,
		Request: message[ConfigureIdentityRequest](), Reply: message[None](),
	}
}
