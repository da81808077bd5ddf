package console

import (
	"encoding/hex"
	"fmt"
	"html/template"
	"math"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"
	"google.golang.org/protobuf/types/known/durationpb"
	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/domain/keyfile"
	"github.com/smeshery/smeshery/internal/domain/problems"
	"github.com/smeshery/smeshery/internal/farm/outlook"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/pkg/rewards"
	"github.com/smeshery/smeshery/pkg/wire"
	"github.com/smeshery/smeshery/services/api-gateway/internal/monitor"
)

// functions returns the functions that all templates can call.
func (c *Console) functions() template.FuncMap {
	clock := c.Node.Network.Clock()
	return template.FuncMap{
		"asset":   func(name string) string { return "/static/" + name + "?" + assetVersion() },
		"proxied": func() bool { return c.Config.Auth == AuthProxy },
		"now":     func() int64 { return c.Node.Now().UnixMilli() },
		"address": c.Node.Text,
		"epochOf": c.Node.Network.Epoch,
		"startOf": func(layer any) *timestamppb.Timestamp {
			return timestamppb.New(clock.Start(wire.LayerID(unsigned(layer))))
		},
		"nanos":       func(n int64) *timestamppb.Timestamp { return timestamppb.New(time.Unix(0, n)) },
		"createsKeys": func() bool { return !c.Actions.HasOperator },
		"resourceOf":  c.Actions.ResourceOf,
		"sizeOf": func(units uint32) string {
			return humanize.IBytes(uint64(units) * c.Node.Network.Post.LabelsPerUnit * post.LabelSize)
		},
		"when": func(t *timestamppb.Timestamp) template.HTML {
			return timeElement(t,
				"") + template.HTML(` <span class="layer">layer `+count(clock.LayerAt(t.AsTime()))+`</span>`)
		},
		"time":     func(t *timestamppb.Timestamp) template.HTML { return timeElement(t, "") },
		"relative": func(t *timestamppb.Timestamp) template.HTML { return timeElement(t, ` class="relative"`) },
		"count":    count, "coins": rewards.Coins, "smh": rewards.Rounded, "bytes": humanize.IBytes,
		"duration": duration, "speed": speed, "totalLost": pb.TotalLost, "wear": outlook.Wear,
		"percent": percent, "hex": hexOf, "short": short, "words": words, "tone": tone, "lower": strings.ToLower,
		"conditionOf": conditionOf,
		"isHot":       isHot,
		"lossCauses":  lossCauses,
		"plural":      func(n any, noun string) string { return english.Plural(int(unsigned(n)), noun, "") },
		"list":        func(all ...any) []any { return all },
		"prose":       prose,
		"advice":      advice, "adviceAbout": adviceAbout,
		"sum": func(a, b uint64) uint64 { return a + b },
	}
}

// timeElement shows UTC; the browser's script replaces that by the user's zone.
func timeElement(t *timestamppb.Timestamp, class string) template.HTML {
	at := t.AsTime()
	return template.HTML(`<time` + class + ` datetime="` + at.Format(time.RFC3339) + `">` +
		at.Format("Jan 2 15:04 MST") + `</time>`)
}

// unsigned converts an integer of any type that is not negative.
func unsigned(n any) uint64 {
	v := reflect.ValueOf(n)
	if v.CanInt() {
		return uint64(v.Int())
	}
	return v.Uint()
}

func count(n any) string { return humanize.Comma(int64(min(unsigned(n), math.MaxInt64))) }

// duration has at most two units.
func duration(of interface{ AsDuration() time.Duration }) string {
	switch d := of.AsDuration(); {
	case d < 0:
		return "−" + duration(durationpb.New(d.Abs()))
	case d < time.Minute:
		return fmt.Sprintf("%.3g s", d.Seconds())
	case d < time.Hour:
		return fmt.Sprintf("%d min %d s", d/time.Minute, d%time.Minute/time.Second)
	default:
		return strings.TrimSuffix(fmt.Sprintf("%d h %d min", d/time.Hour, d%time.Hour/time.Minute), " 0 min")
	}
}

// speed is in the unit of a kind of tasks.
func speed(kind string, perSecond float64) string {
	if kind == contract.PostProve.String() {
		return humanize.IBytes(uint64(perSecond)) + "/s"
	}
	return count(uint64(perSecond)) + " labels/s"
}

// percent rounds down, so that only what is complete has 100.
func percent(part, whole any) int {
	return int(min(1, float64(unsigned(part))/float64(max(1, unsigned(whole)))) * 100)
}

// hexOf formats an array of bytes; it is empty for the zero id.
func hexOf(id any) string {
	v := reflect.ValueOf(id)
	if v.IsZero() {
		return ""
	}
	raw := make([]byte, v.Len())
	reflect.Copy(reflect.ValueOf(raw), v)
	return hex.EncodeToString(raw)
}

// short abbreviates an id or an address, so that the search still finds it.
func short(text string) string {
	const tail = 6
	head := keyfile.MinIDDigits
	if separator := strings.Index(text, "1qqqqqq"); separator >= 0 { // all addresses begin with zeros
		head = separator + 1 + addressHead
	}
	if len(text) < head+2*tail {
		return text
	}
	return text[:head] + "…" + text[len(text)-tail:]
}

// lossCauses names each cause of the losses in some epochs once.
func lossCauses(incomes []*pb.Income) string {
	var causes []string
	for _, income := range incomes {
		for _, lost := range income.Losses {
			if !slices.Contains(causes, lost.Words()) {
				causes = append(causes, lost.Words())
			}
		}
	}
	return strings.Join(causes, ", ")
}

// words spells out a name for people: the kind or the state of a task or a transaction, or a filter by state.
func words(name string) string {
	if identityState := pb.IdentityStateOf(name); identityState != pb.IdentityState_identity_state_unspecified {
		return identityState.Text()
	}
	if name == monitor.Attention {
		return "needs attention"
	}
	if problems.Named(name) != nil {
		return spellOut(name)
	}
	return strings.ReplaceAll(contract.TaskTitle(name), "_", " ")
}

// tone returns the class that colours the state of a task or a transaction.
func tone(name string) string {
	switch name {
	case "done", "executed":
		return "good"
	case "running", "pending", "started":
		return "busy"
	case "ineffectual":
		return "warn"
	case "failed":
		return "bad"
	}
	return "idle"
}
