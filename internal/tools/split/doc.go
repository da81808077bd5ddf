// Package split runs a network as several processes on one machine: Postgres and
// nats-server of the distribution's packages, and one smeshery process for each service, two
// for those with a standby.
package split
