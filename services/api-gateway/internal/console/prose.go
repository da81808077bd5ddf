package console

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"
)

// The node writes its texts once for all clients. So they name commands and flags, and have their times in UTC.

// textPart is a part of a text.
type textPart struct {
	Text   string
	IsCode bool
	// Link and Time are optional.
	Link string
	Time *timestamppb.Timestamp
	// emptyField is the field for the object of a link's form, if the text has not named one.
	emptyField string
}

var timeInText = regexp.MustCompile(`\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d( UTC|Z)`)

// prose splits a text at its times, and at the code between backticks.
func prose(text string) (parts []textPart) {
	for i, piece := range strings.Split(text, "`") {
		if i%2 == 1 {
			parts = append(parts, textPart{Text: piece, IsCode: true})
			continue
		}
		end := 0
		for _, at := range timeInText.FindAllStringIndex(piece, -1) {
			digits := strings.Replace(piece[at[0]:at[0]+len(time.DateTime)], "T", " ", 1)
			if t, err := time.Parse(time.DateTime, digits); err == nil {
				parts = append(parts, textPart{Text: piece[end:at[0]]}, textPart{Time: timestamppb.New(t)})
				end = at[1]
			}
		}
		parts = append(parts, textPart{Text: piece[end:]})
	}
	return parts
}

var (
	// commandInText captures a verb before a command, and the command's words in quotes or in backticks.
	commandInText = regexp.MustCompile(`([Rr]un )?(?:"smeshery ([^"]+)"|` + "`smeshery ([^`]+)`)")
	// flagInText is a flag that follows the words of a form's field.
	flagInText  = regexp.MustCompile(` \(--[a-z-]+\)`)
	placeholder = regexp.MustCompile(`^[A-Z:]+(\.key)?$`)
	// commandWord is a word of a command, which may be quoted for a shell.
	commandWord = regexp.MustCompile(`'[^']*'|\S+`)
)

// counterpart is the page that does what a command does. The command's argument goes to the field, if there is one.
type counterpart struct{ title, path, field string }

var counterparts = map[string]counterpart{
	"disk list":              {"Farm", "/farm", ""},
	"worker list":            {"Farm", "/farm", ""},
	"disk copies":            {"Unused and damaged data", "/copies", ""},
	"disk add":               {"Add a disk", "/actions/add-disk", "disk"},
	"disk drain":             {"Drain", "/actions/drain", "disk"},
	"disk drain --cancel":    {"End a drain", "/actions/cancel-drain", "disk"},
	"disk replace":           {"Replace a disk", "/actions/replace-disk", "disk"},
	"disk prune":             {"Prune a disk", "/actions/prune", "disk"},
	"disk prune --cancel":    {"Cancel deletions", "/actions/cancel-prune", "disk"},
	"disk forget":            {"Forget a disk", "/actions/forget-disk", "disk"},
	"identity initialize":    {"Initialize", "/actions/initialize", "identity"},
	"identity check-data":    {"Check data", "/actions/check-data", "identity"},
	"identity move":          {"Move identities", "/actions/move", "identity"},
	"identity move --cancel": {"Cancel moves", "/actions/cancel-move", "identity"},
	"worker invite":          {"Invite a worker", "/actions/invite-worker", "worker"},
	"worker drain":           {"Drain", "/actions/drain", "worker"},
	"worker drain --cancel":  {"End a drain", "/actions/cancel-drain", "worker"},
	"worker revoke":          {"Revoke a worker", "/actions/revoke-worker", "worker"},
	"worker admit":           {"Admit a revoked server", "/actions/admit-worker", "worker"},
	"node start-smeshing":    {"Start smeshing", "/actions/start", ""},
}

// advice is prose in which each command that the console can do is a link.
func advice(text string) (parts []textPart) {
	text = flagInText.ReplaceAllString(text, "")
	end := 0
	for _, at := range commandInText.FindAllStringSubmatchIndex(text, -1) {
		link, ok := linkFor(text[max(at[4], at[6]):max(at[5], at[7])])
		if !ok {
			continue
		}
		before := text[end:at[0]]
		if at[2] >= 0 {
			before += map[byte]string{'r': "use ", 'R': "Use "}[text[at[2]]]
		}
		parts = append(append(parts, prose(before)...), link)
		end = at[1]
	}
	return append(parts, prose(text[end:])...)
}

// adviceAbout is advice for the disk or the machine of a page. Its links open their forms for that object.
func adviceAbout(text, page string) []textPart {
	parts := advice(text)
	address, err := url.Parse(page)
	if err != nil {
		return parts
	}
	objects := map[string]string{"disk": address.Query().Get("place"), "worker": address.Query().Get("name")}
	for i, part := range parts {
		if object := objects[part.emptyField]; object != "" {
			parts[i].Link += "?" + url.Values{part.emptyField: {object}}.Encode()
		}
	}
	return parts
}

// linkFor returns the link for the words of a command. Its text keeps the arguments that a link cannot fill in.
func linkFor(command string) (_ textPart, ok bool) {
	words := commandWord.FindAllString(command, -1)
	if len(words) < 2 {
		return textPart{}, false
	}
	name, args := words[0]+" "+words[1], words[2:]
	if i := slices.Index(args, "--cancel"); i >= 0 {
		name += " --cancel"
		args = slices.Delete(args, i, i+1)
	}
	page, ok := counterparts[name]
	link := textPart{Text: page.title, Link: page.path, emptyField: page.field}
	if page.field != "" && len(args) > 0 && !strings.HasPrefix(args[0], "-") {
		if object := strings.Trim(args[0], "'"); !placeholder.MatchString(object) {
			link.Link += "?" + url.Values{page.field: {object}}.Encode()
			link.emptyField = ""
		}
		args = args[1:]
	}
	if args = slices.DeleteFunc(args, placeholder.MatchString); len(args) > 0 {
		link.Text += " (" + strings.ReplaceAll(strings.Join(args, " "), "--", "") + ")"
	}
	return link, ok
}
