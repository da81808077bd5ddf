package contract

// ConsensusStatus returns consensus's progress. It only reads.
func ConsensusStatus() Endpoint[None, ConsensusReply] {
	return Endpoint[None, ConsensusReply]{
		subject: "consensus.status", owner: ConsensusService,
		Request: message[None](), Reply: message[ConsensusReply](),
	}
}

// Turnout returns who has voted in a few layers. It only reads.
func Turnout() Endpoint[TurnoutRequest, TurnoutReply] {
	return Endpoint[TurnoutRequest, TurnoutReply]{
		subject: "consensus.turnout", owner: ConsensusService,
		Request: message[TurnoutRequest](), Reply: message[TurnoutReply](),
	}
}

// ConfirmDeparture lets layers become final without the weight that is silent. A repeat fails with bus.Conflict.
func ConfirmDeparture() Endpoint[DepartureRequest, None] {
	return Endpoint[DepartureRequest, None]{
		subject: "consensus.confirm_departure", owner: ConsensusService,
		Request: message[DepartureRequest](), Reply: message[None](),
	}
}

// LayerTick notifies of a new layer. It may be lost; a service that needs every layer
// reads the clock.
func LayerTick() Topic[Tick] {
	return Topic[Tick]{subject: "consensus.layer", owner: ConsensusService, Form: message[Tick]()}
}
