package contract

// ImportKey has a replica load an identity's key, and stores its options. Send key transfers to only
// one of the replicas that share a directory. Conflict: the name or the key is in use, the identity
// is malicious, or its records are outdated. A repeat changes nothing.
func ImportKey(replica string) Endpoint[ImportKeyRequest, ImportKeyReply] {
	return Endpoint[ImportKeyRequest, ImportKeyReply]{
		subject: "activation.identity.import_key." + replica, owner: ActivationService,
		Request: message[ImportKeyRequest](), Reply: message[ImportKeyReply](),
	}
}

// RetireIdentity ends signing for an identity until its next key transfer or import. NotFound: the node
// has no such key of that name. A repeat returns the same.
func RetireIdentity(replica string) Endpoint[NamedIdentity, RetireReply] {
	return Endpoint[NamedIdentity, RetireReply]{
		subject: "activation.identity.retire." + replica, owner: ActivationService,
		Request: message[NamedIdentity](), Reply: message[RetireReply](),
	}
}
