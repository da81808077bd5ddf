// Package natstest configures the built-in NATS server for tests whose clients connect over the
// network: on a loopback port, with an account for each service.
//
// A test runs the server in its own process with Server.Run, or as `smeshery run nats-server FILE`.
package natstest
