package contract

import (
	"time"

	"github.com/smeshery/smeshery/pkg/wire"
)

// AddIdentityRequest names a key file in the activation's directory.
type AddIdentityRequest struct {
	Name string `json:"name"`
	// Create creates the key file, which must not exist; otherwise it must.
	Create bool `json:"create"`
	// Options are stored before the identity starts; nil changes none.
	Options *IdentityOptions `json:"options,omitempty"`
}

// IdentityReply names an identity.
type IdentityReply struct {
	Node wire.NodeID `json:"node"`
}

// AddIdentity adds an identity to an activation. A repeat without Create changes nothing.
func AddIdentity(replica string) Endpoint[AddIdentityRequest, IdentityReply] {
	return Endpoint[AddIdentityRequest, IdentityReply]{
		subject: "activation.identity.add." + replica, owner: ActivationService,
		Request: asJSON[AddIdentityRequest](1), Reply: asJSON[IdentityReply](1),
	}
}

// IdentityInfo describes an identity whose key an activation has.
type IdentityInfo struct {
	Node wire.NodeID `json:"node"`
	// Name is that of the key file.
	Name string `json:"name"`
	// Held: this activation signs for it now.
	Held bool `json:"held"`
	// Retired: it was exported and is not signed for here.
	Retired bool `json:"retired"`
	// Step is the identity's step towards its next ATX, Until when that probably ends, Note why it
	// does not advance.
	Step    string       `json:"step"`
	Publish wire.EpochID `json:"publish"`
	Until   time.Time    `json:"until"`
	Note    string       `json:"note"`
	// Data describes where its PoST data is.
	Data string `json:"data"`
}

// IdentityListReply lists identities in the order of their names.
type IdentityListReply struct {
	Identities []IdentityInfo `json:"identities"`
	// Unknown are identities whose post-services are connected, though no running activation has
	// their keys.
	Unknown []wire.NodeID `json:"unknown,omitempty"`
}

// ListIdentities returns the identities whose keys an activation has.
func ListIdentities(replica string) Endpoint[None, IdentityListReply] {
	return Endpoint[None, IdentityListReply]{
		subject: "activation.identity.list." + replica, owner: ActivationService,
		Request: none(), Reply: asJSON[IdentityListReply](1),
	}
}

// ExportIdentityRequest names an identity that moves to another node.
type ExportIdentityRequest struct {
	Node wire.NodeID `json:"node"`
}

// IdentityDocument has an identity's guard records (the document is described in
// services/activation/README.md).
type IdentityDocument struct {
	Document []byte `json:"document"`
}

// ExportIdentity retires an identity permanently and returns its guard records. A repeat returns
// the same records.
func ExportIdentity(replica string) Endpoint[ExportIdentityRequest, IdentityDocument] {
	return Endpoint[ExportIdentityRequest, IdentityDocument]{
		subject: "activation.identity.export." + replica, owner: ActivationService,
		Request: asJSON[ExportIdentityRequest](1), Reply: asJSON[IdentityDocument](1),
	}
}

// ImportIdentity adds guard records of an identity, and ends its retirement. A repeat changes
// nothing.
func ImportIdentity(replica string) Endpoint[IdentityDocument, IdentityReply] {
	return Endpoint[IdentityDocument, IdentityReply]{
		subject: "activation.identity.import." + replica, owner: ActivationService,
		Request: asJSON[IdentityDocument](1), Reply: asJSON[IdentityReply](1),
	}
}

// SmeshingRequest changes settings, until they or the configuration are changed again. A request
// without any field reads only.
type SmeshingRequest struct {
	// Smeshing starts or stops the identity workers; their progress is retained.
	Smeshing *bool `json:"smeshing,omitempty"`
	// Coinbase is for ATXs whose PoST proof is not stored yet.
	Coinbase *wire.Address `json:"coinbase,omitempty"`
	// Data is how data is initialized from now on.
	Data *DataOptions `json:"data,omitempty"`
	// Delete permanently deletes an identity's PoST data. Smeshing must be stopped before.
	Delete *wire.NodeID `json:"delete,omitempty"`
}

// DataOptions are an operator's options for the PoST data of the supervised identity. Zero values
// are the node's defaults.
type DataOptions struct {
	Units uint32 `json:"units,omitempty"`
	// Dir is an absolute path on the machine of the worker that initializes the data.
	Dir string `json:"dir,omitempty"`
	// MaxFileSize is in bytes.
	MaxFileSize uint64 `json:"max_file_size,omitempty"`
	// Throttle is only returned to clients: workers always yield to other programs.
	Throttle bool `json:"throttle,omitempty"`
}

// SmeshingReply has the settings that hold.
type SmeshingReply struct {
	Smeshing bool         `json:"smeshing"`
	Coinbase wire.Address `json:"coinbase"`
	// Supervised is the identity whose key file is local.key, if this process has it.
	Supervised *wire.NodeID `json:"supervised,omitempty"`
	// Data are the options that an operator gave last.
	Data *DataOptions `json:"data,omitempty"`
	// Suspended is why this process signs nothing; empty if it signs.
	Suspended string `json:"suspended,omitempty"`
}

// Smeshing returns how an activation smeshes, and changes it if requested. A repeat changes
// nothing.
func Smeshing(replica string) Endpoint[SmeshingRequest, SmeshingReply] {
	return Endpoint[SmeshingRequest, SmeshingReply]{
		subject: "activation.smeshing." + replica, owner: ActivationService,
		Request: asJSON[SmeshingRequest](1), Reply: asJSON[SmeshingReply](1),
	}
}
