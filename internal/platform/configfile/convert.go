package configfile

import (
	"encoding/json"
	"errors"
	"fmt"
	"math"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/mitchellh/mapstructure"

	"github.com/smeshery/smeshery/internal/platform/literal"
)

// Number is a number of a file.
type Number struct {
	// Text is the number as it is written.
	Text string
	// Value is an int, an int64, a uint64 or a float64. In JSON it is always a float64, as for go-spacemesh.
	Value any
}

func (n Number) String() string { return fmt.Sprint(n.Value) }

// MarshalJSON keeps the digits, unless only YAML or TOML has that spelling.
func (n Number) MarshalJSON() ([]byte, error) {
	if json.Valid([]byte(n.Text)) {
		return []byte(n.Text), nil
	}
	if err := literal.CheckOctal(n.Text); err != nil {
		return nil, err
	}
	return json.Marshal(n.Value)
}

var errSeveralMaps = errors.New("expected one section, but this is a list, of which only the last item would count")

// Convert is a decode hook of package mapstructure. It returns the Value of a Number, and refuses each conversion
// that would change what the user has written. Its errors show how to write each reading.
func Convert(_, to reflect.Type, value any) (any, error) {
	switch value := value.(type) {
	case Number:
		return convertNumber(to, value)
	case bool:
		if to.Kind() == reflect.String || isNumeric(to) {
			return nil, fmt.Errorf("%t is %w here; put text in quotes, or write %s for what it was read as",
				value, literal.ErrAmbiguous, asText(value))
		}
	case string:
		return convertText(to, value)
	case []any:
		if to.Kind() == reflect.Map && len(value) > 1 {
			return nil, errSeveralMaps
		}
	}
	return value, nil
}

func isNumeric(t reflect.Type) bool { return t.Kind() >= reflect.Int && t.Kind() <= reflect.Float64 }

// asText returns the text to which package mapstructure converts a number or a bool.
func asText(value any) (text string) {
	_ = mapstructure.WeakDecode(value, &text) // it accepts these types
	return text
}

func convertText(to reflect.Type, text string) (any, error) {
	switch {
	case to == reflect.TypeFor[time.Time]():
		return literal.Time(text)
	case to == reflect.TypeFor[time.Duration](), !isNumeric(to):
		return text, nil
	case text == "":
		return nil, fmt.Errorf("an empty text is %w; write 0, or remove the key for the default", literal.ErrAmbiguous)
	}
	return text, literal.CheckOctal(text)
}

func convertNumber(to reflect.Type, n Number) (any, error) {
	isList := to.Kind() == reflect.Slice || to.Kind() == reflect.Array
	switch {
	case to.Kind() == reflect.String && asText(n.Value) != n.Text:
		return nil, fmt.Errorf("%s is %w as a text; write %q, or %q for what it was read as",
			n.Text, literal.ErrAmbiguous, n.Text, asText(n.Value))
	case isList && to.Elem().Kind() == reflect.Uint8:
		return nil, errors.New("expected a text; put the value in quotes")
	case isList: // the item is converted when its type is known
		return []any{n}, nil
	}
	if f, isFloat := n.Value.(float64); isFloat && (math.IsNaN(f) || math.IsInf(f, 0)) {
		return nil, fmt.Errorf("%s is not a finite number", n.Text)
	}
	if err := literal.CheckOctal(n.Text); err != nil {
		return nil, err
	}
	if to == reflect.TypeFor[time.Duration]() {
		return n.Value, checkNanoseconds(n)
	}
	return n.Value, nil
}

// checkNanoseconds accepts the durations that programs write as numbers: whole milliseconds, or a second and more.
// People who mean seconds or milliseconds write other numbers, such as 30 or 3600000.
func checkNanoseconds(n Number) error {
	var nanoseconds float64
	_ = mapstructure.Decode(n.Value, &nanoseconds) // it accepts each number
	if math.Abs(nanoseconds) >= float64(time.Second) || math.Mod(nanoseconds, float64(time.Millisecond)) == 0 {
		return nil
	}
	return fmt.Errorf(`%s is %w without a unit; write "%[1]ss" for seconds, or "%[1]sns" for nanoseconds`,
		n.Text, literal.ErrAmbiguous)
}

// pathInProblem matches the path in a problem of package mapstructure, and the first unknown key below it.
var pathInProblem = regexp.MustCompile(`'([^']*)'(?: has invalid keys: ([^,;]*))?`)

// WithLines adds its line to each problem in an error of package mapstructure, which has them only as texts.
// It removes the values of a wrong type, which may be secrets.
func (f File) WithLines(err error) error {
	decoding, ok := errors.AsType[*mapstructure.Error](err)
	if !ok {
		return err
	}
	problems := slices.Clone(decoding.Errors)
	for i, problem := range problems {
		problems[i], _, _ = strings.Cut(problem, ", value: '")
		if path := pathInProblem.FindStringSubmatch(problem); path != nil {
			if line := f.Line(path[1] + "." + path[2]); line > 0 {
				problems[i] = fmt.Sprintf("line %d: %s", line, problems[i])
			}
		}
	}
	return &mapstructure.Error{Errors: problems}
}
