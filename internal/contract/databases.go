package contract

// DatabaseWriters returns the services whose replicas must all use the same database.
func DatabaseWriters() []string {
	return []string{GossipService, ConsensusService, ActivationService, StateService}
}

// Databases is the topic on which each of the DatabaseWriters says which database it uses, best-effort.
func Databases() Topic[DatabaseInUse] {
	return Topic[DatabaseInUse]{
		subject: "activation.database", owner: ActivationService, Form: message[DatabaseInUse](),
	}
}
