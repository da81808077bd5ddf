package contract

// AddIdentity adds an identity to an activation. A repeat without Create changes nothing.
func AddIdentity(replica string) Endpoint[AddIdentityRequest, IdentityReply] {
	return Endpoint[AddIdentityRequest, IdentityReply]{
		subject: "activation.identity.add." + replica, owner: ActivationService,
		Request: message[AddIdentityRequest](), Reply: message[IdentityReply](),
	}
}

// ListIdentities returns the identities whose keys an activation has.
func ListIdentities(replica string) Endpoint[None, IdentityListReply] {
	return Endpoint[None, IdentityListReply]{
		subject: "activation.identity.list." + replica, owner: ActivationService,
		Request: message[None](), Reply: message[IdentityListReply](),
	}
}

// ExportIdentity retires an identity permanently and returns its guard records. A repeat returns
// the same records.
func ExportIdentity(replica string) Endpoint[ExportIdentityRequest, IdentityDocument] {
	return Endpoint[ExportIdentityRequest, IdentityDocument]{
		subject: "activation.identity.export." + replica, owner: ActivationService,
		Request: message[ExportIdentityRequest](), Reply: message[IdentityDocument](),
	}
}

// ImportIdentity adds guard records of an identity, and ends its retirement. A repeat changes
// nothing.
func ImportIdentity(replica string) Endpoint[IdentityDocument, IdentityReply] {
	return Endpoint[IdentityDocument, IdentityReply]{
		subject: "activation.identity.import." + replica, owner: ActivationService,
		Request: message[IdentityDocument](), Reply: message[IdentityReply](),
	}
}

// Smeshing returns how an activation smeshes, and changes it if requested. A repeat changes
// nothing.
func Smeshing(replica string) Endpoint[SmeshingRequest, SmeshingReply] {
	return Endpoint[SmeshingRequest, SmeshingReply]{
		subject: "activation.smeshing." + replica, owner: ActivationService,
		Request: message[SmeshingRequest](), Reply: message[SmeshingReply](),
	}
}
