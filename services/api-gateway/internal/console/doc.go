// Package console is the operator's web page (docs/operations/console.md, ADR 0024).
//
// A page is a route, a function that loads its data, and a template with up to two parts: "top" is
// rendered once, and has the forms; "view" is rendered again for as long as the page is open. The
// same address serves both: a request that accepts text/event-stream gets the view whenever it has
// changed, and htmx morphs it into the page, which keeps focus and scroll position.
//
// The state of the node comes from package monitor, actions go to package actions, and the explorer reads
// internal/domain/read. Only GET requests are allowed without the operator's role, and none changes
// anything.
//
// Texts of rows and requests are escaped by html/template. Functions that return template.HTML format
// numbers and times only. static/lib is written by scripts/console-assets.
package console
