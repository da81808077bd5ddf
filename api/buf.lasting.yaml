# The rules of make compatibility for an upgrade that stops all services. They cover only the messages that outlast such
# a stop: events in streams and outboxes, the inputs and results of tasks, and the requests of storage workers.
version: v1
breaking:
  use: [WIRE]
  ignore:
    - smeshery
    - bus/v1/actions.proto
    - bus/v1/activation.proto
    - bus/v1/consensus.proto
    - bus/v1/gossip.proto
    - bus/v1/identities.proto
    - bus/v1/schedules.proto
    - bus/v1/state.proto
