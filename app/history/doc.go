// Package history has the types in which commands pass the history of a node around.
//
// A history has the encoded objects of a network, each with the values that a node has derived from it. A row is one
// such object, and its Kind says whether it is an ATX, a ballot, and so on. Rows yields them in the order in which a
// replay needs them: ATXs by publish epoch and time of receipt, all others by layer or epoch. A Source also finds an
// object by its hash. A row's Place is its file and line, for messages.
//
// Package historyfile opens the files that have a history.
package history
