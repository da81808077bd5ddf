package monitoring

import (
	"strconv"

	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

// Colors of values, from the best to the worst. Blue is neither good nor bad.
const (
	green  = "green"
	yellow = "yellow"
	orange = "orange"
	red    = "red"
	blue   = "blue"
)

// aboveZero is a limit that a single event exceeds, also as a rate. A threshold of Grafana includes its own value.
const aboveZero = 1e-6

// scale says how Grafana colors and names the values of a panel or a column.
type scale struct {
	// steps is empty if no value is bad.
	steps []dashboard.Threshold
	// names has texts that replace values.
	names map[string]dashboard.ValueMappingResult
}

// step returns the color of the values from a limit on.
func step(from float64, color string) dashboard.Threshold {
	return dashboard.Threshold{Value: &from, Color: color}
}

// colored returns a scale with a color for the values below the first step.
func colored(below string, steps ...dashboard.Threshold) scale {
	return scale{steps: append([]dashboard.Threshold{{Color: below}}, steps...)}
}

// naming returns the scale with texts for the values 0, 1 and so on.
func (s scale) naming(texts ...string) scale {
	s.names = make(map[string]dashboard.ValueMappingResult)
	for value, text := range texts {
		s.names[strconv.Itoa(value)] = dashboard.ValueMappingResult{Text: &text}
	}
	return s
}

// redIfUnknown returns a scale that is not green below 0. Grafana uses that color for a missing value, too.
func (s scale) redIfUnknown() scale {
	if s.steps[0].Color == green {
		s.steps = append(colored(red, step(0, green)).steps, s.steps[1:]...)
	}
	return s
}

func (s scale) thresholds() *dashboard.ThresholdsConfig {
	return &dashboard.ThresholdsConfig{Mode: dashboard.ThresholdsModeAbsolute, Steps: s.steps}
}

func valueMapping(names map[string]dashboard.ValueMappingResult) dashboard.ValueMapping {
	return dashboard.ValueMapping{ValueMap: &dashboard.ValueMap{Type: dashboard.MappingTypeValueToText, Options: names}}
}

// panel adds to a panel of the SDK what it shows, and what is bad. Call shows, and then a method whose name begins with
// bad, or noLimit.
type panel struct {
	builder     cog.Builder[dashboard.Panel]
	description string
	scale       scale
	// redLines is a regular expression for words in the legend.
	redLines string
}

// shows begins the description.
func (p *panel) shows(text string) *panel {
	p.description = text
	return p
}

// bad ends the description of a panel whose colors are already set.
func (p *panel) bad(text string) *panel {
	p.description += "\n\nBad: " + text
	return p
}

// badFrom marks a limit, and the values above it.
func (p *panel) badFrom(limit float64, text string) *panel {
	return p.badOn(colored(green, step(limit, red)), text)
}

// badBelow marks the values below a limit.
func (p *panel) badBelow(limit float64, text string) *panel {
	return p.badOn(colored(red, step(limit, green)), text)
}

// badOn marks the values by a scale.
func (p *panel) badOn(s scale, text string) *panel {
	p.scale = s
	return p.bad(text)
}

// badLines draws those lines of a graph in red whose legends have one of some words, such as "late|failed".
func (p *panel) badLines(words, text string) *panel {
	p.redLines = words
	return p.bad(text)
}

// noLimit ends the description of a panel without a bad value. The text says what to watch instead.
func (p *panel) noLimit(text string) *panel {
	p.description += "\n\nNo value is bad by itself. " + text
	return p
}

// naming shows texts for the values 0, 1 and so on.
func (p *panel) naming(texts ...string) *panel {
	p.scale = p.scale.naming(texts...)
	return p
}

// Build implements cog.Builder.
func (p *panel) Build() (dashboard.Panel, error) {
	built, err := p.builder.Build()
	if err != nil {
		return built, err
	}
	built.Description = &p.description
	fields := built.FieldConfig
	if p.scale.names != nil {
		fields.Defaults.Mappings = append(fields.Defaults.Mappings, valueMapping(p.scale.names))
	}
	if p.scale.steps != nil {
		fields.Defaults.Thresholds = p.scale.thresholds()
		showThresholds(&built)
	}
	if p.redLines != "" {
		fields.Overrides = append(fields.Overrides, linesInRed(p.redLines))
	}
	return built, nil
}
