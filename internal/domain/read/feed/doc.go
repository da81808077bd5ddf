// Package feed reads the events of all services, which their outboxes append to one table (package outbox).
//
// A reader remembers only the sequence number that it needs next. The numbers grow but have gaps, and none is used
// twice, even after a restore of the database. Each event names the one before it, so Read either continues exactly
// where the reader has stopped, or returns ErrPositionLost.
package feed
