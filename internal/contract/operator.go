package contract

// OperatorService is the Kubernetes operator, which is a program of its own.
const OperatorService = "operator"

// AdmitIdentity has a replica load an identity's key, and stores its options. Send handovers to only
// one of the replicas that share a directory. Conflict: signing is suspended, or the name or the key
// is in use. A repeat changes nothing.
func AdmitIdentity(replica string) Endpoint[AdmitRequest, AdmitReply] {
	return Endpoint[AdmitRequest, AdmitReply]{
		subject: "activation.identity.admit." + replica, owner: ActivationService,
		Request: message[AdmitRequest](), Reply: message[AdmitReply](),
	}
}

// RetireIdentity ends signing for an identity until its next handover or import. NotFound: the node
// has no such key of that name. Conflict: signing is suspended, so the records may be incomplete. A
// repeat returns the same.
func RetireIdentity(replica string) Endpoint[NamedIdentity, RetireReply] {
	return Endpoint[NamedIdentity, RetireReply]{
		subject: "activation.identity.retire." + replica, owner: ActivationService,
		Request: message[NamedIdentity](), Reply: message[RetireReply](),
	}
}

// Network returns parameters of the node's network, which do not change.
func Network() Endpoint[None, NetworkReply] {
	return Endpoint[None, NetworkReply]{
		subject: "activation.network", owner: ActivationService,
		Request: message[None](), Reply: message[NetworkReply](),
	}
}
