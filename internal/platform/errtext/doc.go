// Package errtext is the only place that tells errors apart by their text. Each function says why its source offers
// neither a type nor a code. A new version of that source may change the text, so test with its real errors.
package errtext
