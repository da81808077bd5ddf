// Package nodeconfig gives commands the settings of a node, and finds the node that a command means.
//
// The flags of settings are not applied when they are parsed. They are recorded, and config.Resolve later applies them
// on top of the preset, the file and the environment. If nothing names a node, a command means the only data directory
// in the usual places. A whole node is one process with all services, a private Postgres and an embedded NATS server.
package nodeconfig
