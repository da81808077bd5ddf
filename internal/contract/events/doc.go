// Package events has the events for users: one type for each kind of contract.Event (spec 09
// §7.2, §8).
//
// Services create events with New and add them to their outboxes, in the transaction that they report. From there
// they move to the feed, whose readers decode them with Decode. An event has only ids; the objects are in other tables.
//
// The types are generated from api/bus/v1/events.proto. Fields may be added, but never changed: the
// feed has events of older releases.
package events
