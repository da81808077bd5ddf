package contract

// AddIdentities adds identities to an activation. A repeat without Create changes nothing.
func AddIdentities(replica string) Endpoint[AddIdentitiesRequest, AddIdentitiesReply] {
	return Endpoint[AddIdentitiesRequest, AddIdentitiesReply]{
		subject: "activation.identity.add." + replica, owner: ActivationService,
		Request: message[AddIdentitiesRequest](), Reply: message[AddIdentitiesReply](),
	}
}

// ExportIdentity retires an identity and returns its records. Conflict: the node may lack a part of them. A repeat
// returns the same.
func ExportIdentity(replica string) Endpoint[ExportIdentityRequest, IdentityDocument] {
	return Endpoint[ExportIdentityRequest, IdentityDocument]{
		subject: "activation.identity.export." + replica, owner: ActivationService,
		Request: message[ExportIdentityRequest](), Reply: message[IdentityDocument](),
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

// SaveKeys has a replica write a file for each key that it has only in memory. Conflict: that has failed. A repeat
// changes nothing.
func SaveKeys(replica string) Endpoint[None, None] {
	return Endpoint[None, None]{
		subject: "activation.identity.save_keys." + replica, owner: ActivationService,
		Request: message[None](), Reply: message[None](),
	}
}

// CreateBackup has any replica write a backup now. Conflict: that has failed. A repeat writes another backup.
func CreateBackup() Endpoint[None, WrittenBackup] { return farmAction[None, WrittenBackup]("backup") }
