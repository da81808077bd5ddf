package monitor

import (
	"slices"
	"strings"

	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/platform/errclass"
)

// maxExamples bounds the classes of errors for which one problem has advice.
const maxExamples = 3

// example is the first identity or place of a problem whose error has a class.
type example struct {
	object string
	class  errclass.Class
}

// addExample reports whether an object has become an example, because its class is new to the problem.
func (p *problem) addExample(object string, class errclass.Class) bool {
	isNew := !slices.ContainsFunc(p.examples, func(e example) bool { return e.class == class })
	if !isNew || len(p.examples) == maxExamples {
		return false
	}
	p.examples = append(p.examples, example{object: object, class: class})
	return true
}

// withClass returns the problem with the class of its only error.
func (p problem) withClass(class errclass.Class) problem {
	p.examples = []example{{class: class}}
	return p
}

// errorProblem returns the problem of an error that the gateway has met itself.
func errorProblem(cause *problems.Problem, service string, err error) problem {
	return newProblem(cause, service, err.Error()).withClass(errclass.Of(err))
}

// advise says whom each advice is for if the errors differ, because the remedy for one may harm another.
func (p *problem) advise(setup problems.Setup) string {
	switch len(p.examples) {
	case 0:
		return setup.Advise(p.Finding, errclass.Unknown)
	case 1:
		return setup.Advise(p.Finding, p.examples[0].class)
	}
	var all []string
	for _, each := range p.examples {
		all = append(all, "For "+each.object+": "+setup.Advise(p.Finding, each.class))
	}
	return strings.Join(all, " ")
}
