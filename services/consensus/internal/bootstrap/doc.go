// Package bootstrap follows the documents of the network's bootstrap server, which provide
// beacons and active sets that the protocols could not make (spec 08 §12).
//
// Documents are in Postgres; the oracle and the builder of proposals read active sets from
// there. The documents are not signed: the server of the URL is trusted.
//
// A document has up to 800 MB, and is read as a stream (ADR 0047). Its beacon is used as soon as it has arrived. A
// document that fails or is slow hides no other, and a download ends only if it makes too little progress.
package bootstrap
