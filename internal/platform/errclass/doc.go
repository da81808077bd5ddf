// Package errclass sorts errors into classes, and has the only table of advice for them (docs/design/services.md).
//
// The class follows from the type or the code of an error, and never from its text. So it is found in the process in
// which the error arises, and is sent and stored beside the text. An error without a known class gets no advice, and
// neither does a class that another process has made up.
//
// The advice for a class must be true for every error of that class, whatever the operation was.
package errclass
