// Package console is the operator's web page (docs/operations/console.md).
//
// A page is a route, a function that loads its data, and a template with up to two parts: "top" is
// rendered once, and has the forms; "view" is rendered again for as long as the page is open. The
// same address serves both: a request that accepts text/event-stream gets the view whenever it has
// changed, and Idiomorph merges it into the page, which keeps focus and scroll position.
//
// The state of the node comes from package monitor, actions go to package actions, and the explorer reads
// internal/domain/read. Only GET requests are allowed without the operator's role, and none changes
// anything.
//
// Texts of rows and requests are escaped by html/template. In the node's own texts, the template "advice" turns
// commands into links to forms, and times into the browser's zone. Functions that return template.HTML format
// numbers and times only. static/lib is written by scripts/console-assets.
//
// A tone is the colour of a text. Red (bad) is only for what is broken, and amber (warn) for a risk or a past loss.
// Green (good) needs evidence, so what is unknown is grey. No text is cut off: it wraps, and its row grows.
//
// Terms:
//   - A snapshot is package monitor's view of the node. Each request carries one.
//   - A frame is the argument of all templates: a page's data, with its title, its user and the snapshot.
//   - A pager has the offsets of the previous and the next page of a list.
//   - The page Farm has a row for each machine and a cell for each disk. Each has one health (docs/design/services.md).
//   - The gate authenticates users. A sheet is a CSV download. A lane is one row of the overview's timeline.
//   - A request's parsers do not return errors. They keep the first one, which is shown in place of the page.
package console
