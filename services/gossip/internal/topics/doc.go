// Package topics describes the gossip topics of a network: their names, and when their messages are due.
package topics
