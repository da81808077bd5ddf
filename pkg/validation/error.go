package validation

import (
	"errors"
	"fmt"
)

// Error names the rule that a peer broke. A package that validates what peers send
// defines a string type for its rules, and RuleError as an alias of Error[Rule], so that
// errors.As finds the rules of one package. It never represents an internal error or a
// missing object. Detail may be empty.
type Error[R ~string] struct {
	Rule   R
	Detail string
}

func (e *Error[R]) Error() string {
	if e.Detail == "" {
		return string(e.Rule)
	}
	return string(e.Rule) + ": " + e.Detail
}

// Reason implements Reason.
func (e *Error[R]) Reason() (rule, detail string) { return string(e.Rule), e.Detail }

// Is matches another error of the same rule.
func (e *Error[R]) Is(target error) bool {
	other, ok := target.(*Error[R])
	return ok && other.Rule == e.Rule
}

// Violation returns an Error with a formatted detail.
func Violation[R ~string](rule R, format string, args ...any) *Error[R] {
	return &Error[R]{Rule: rule, Detail: fmt.Sprintf(format, args...)}
}

// RuleOf returns the rule of type R that err reports as broken, or "" if there is none.
func RuleOf[R ~string](err error) R {
	if e, ok := errors.AsType[*Error[R]](err); ok {
		return e.Rule
	}
	return ""
}
