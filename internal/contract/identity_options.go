package contract

// ConfigureIdentity stores an identity's options for all replicas. An identity that waited for its
// post-service starts to initialize only if the called replica holds it. NotFound: the replica lacks
// the key. A repeat changes nothing.
func ConfigureIdentity(replica string) Endpoint[ConfigureIdentityRequest, None] {
	return Endpoint[ConfigureIdentityRequest, None]{
		subject: "activation.identity.configure." + replica, owner: ActivationService,
		Request: message[ConfigureIdentityRequest](), Reply: message[None](),
	}
}

// SetTags replies when the change is stored. A repeat changes nothing.
func SetTags() Endpoint[SetTagsRequest, None] {
	return Endpoint[SetTagsRequest, None]{
		subject: "activation.actions.tags", owner: ActivationService,
		Request: message[SetTagsRequest](), Reply: message[None](),
	}
}

// SetSchedule replies when the change is stored; the holders of the identities read it from there. BadRequest: the
// schedule cannot be used. Conflict: the change may cost an epoch. A repeat changes nothing.
func SetSchedule() Endpoint[SetScheduleRequest, SetScheduleReply] {
	return Endpoint[SetScheduleRequest, SetScheduleReply]{
		subject: "activation.actions.schedule", owner: ActivationService,
		Request: message[SetScheduleRequest](), Reply: message[SetScheduleReply](),
	}
}
