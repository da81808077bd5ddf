package telemetry

import (
	"fmt"
	"log/slog"
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/platform/errclass"
)

// maxFailure is the most characters in the text of a Failure.
const maxFailure = 500

// objectKeys are the attributes that name what an operation has worked on.
var objectKeys = []string{KeyPoet, KeySubject, KeySchema, KeyLease, "actor", "worker", "stream", "dir", "device"}

// Failure is an error that was logged.
type Failure struct {
	// Text has the operation, its objects and the error.
	Text  string
	Class errclass.Class
}

// failureOf returns the failure in a record; zero if it has no error.
func failureOf(record *slog.Record) Failure {
	var cause any
	var objects []string
	for attr := range record.Attrs {
		switch {
		case attr.Key == KeyErr:
			cause = attr.Value.Any()
		case slices.Contains(objectKeys, attr.Key) && attr.Value.String() != "":
			objects = append(objects, attr.Key+" "+attr.Value.String())
		}
	}
	if cause == nil || cause == "" {
		return Failure{}
	}

	operation, _, _ := strings.Cut(record.Message, "; ") // the rest says what happens next
	if len(objects) > 0 {
		operation += " (" + strings.Join(objects, ", ") + ")"
	}
	text := fmt.Sprintf("%s: %v", operation, cause)
	err, _ := cause.(error)
	return Failure{Text: fmt.Sprintf("%.*s", maxFailure, text), Class: errclass.Of(err)}
}

// Shortened prepares an error for the log whose length another server decides. It keeps the class.
func Shortened(err error) error {
	return errclass.New(errclass.Of(err), fmt.Sprintf("%.*s", maxFailure, err))
}
