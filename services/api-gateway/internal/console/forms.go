package console

import (
	"context"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/dustin/go-humanize"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/proto"
	"google.golang.org/protobuf/reflect/protoreflect"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/domain/read/activation"
	"github.com/smeshery/smeshery/internal/domain/tags"
	"github.com/smeshery/smeshery/internal/farm/schedule"
	"github.com/smeshery/smeshery/pkg/post"
	"github.com/smeshery/smeshery/services/api-gateway/internal/actions"
)

const selectorsHelp = "Names, ids, patterns such as rack7-*, or tags such as customer=acme."

// form is the page on which an action is explained and confirmed.
type form struct {
	Name, Title, Summary string
	// Effects state what it will do.
	Effects []string
	Fields  []field
	// Risky actions can cost rewards.
	Risky bool
	// HasPreview is set if the form can be submitted as a dry run, and NeedsPreview if it must be.
	HasPreview, NeedsPreview bool
	// changesResources is set if Kubernetes resources own what the form changes, on a node that has an operator.
	changesResources bool
	do               func(context.Context, *request) (*pb.Change, error)
	// prepare adds what is known of the form's object; may be nil.
	prepare func(context.Context, *request, *form) error
}

type field struct {
	Name, Label, Help, Value string
	Optional                 bool
	Choices                  []string
}

// submit is submitChange for a method that returns only its action.
func submit[T any](
	call func(context.Context, *T) (*pb.Action, error), parse func(*request, *T),
) func(context.Context, *request) (*pb.Change, error) {
	return submitChange(func(ctx context.Context, in *T) (*pb.Change, error) {
		action, err := call(ctx, in)
		return action.AsChange(), err
	}, parse)
}

// submitChange calls a method of ActionService, unless a field does not parse. It fills in the fields that all
// requests with a preview have.
func submitChange[T any](
	call func(context.Context, *T) (*pb.Change, error), parse func(*request, *T),
) func(context.Context, *request) (*pb.Change, error) {
	return func(ctx context.Context, r *request) (*pb.Change, error) {
		in := new(T)
		if parse != nil {
			parse(r, in)
		}
		if r.parseErr != nil {
			return nil, r.parseErr
		}
		message := any(in).(proto.Message).ProtoReflect()
		fields := message.Descriptor().Fields()
		if confirmation := fields.ByName("confirmation"); confirmation != nil {
			message.Set(confirmation, protoreflect.ValueOfString(strings.ToValidUTF8(r.confirmation, "?")))
			message.Set(fields.ByName("dry_run"), protoreflect.ValueOfBool(r.dryRun))
		}
		return call(ctx, in)
	}
}

func (c *Console) forms(now *pb.Status) []form {
	all := slices.Concat(c.smeshingForms(now), c.dataForms(), c.diskForms(), c.moveForms(), c.workerForms(),
		c.departureForms(now), []form{c.tagsForm(), c.scheduleForm(), c.logForm(), c.webhookForm()})
	return slices.DeleteFunc(all, func(f form) bool { return f.changesResources && c.Actions.HasOperator })
}

func (c *Console) smeshingForms(now *pb.Status) []form {
	all := "All identities (" + count(now.Totals.Identities) + ")"
	return []form{{
		Name: "start", Title: "Start smeshing", Summary: "Resume work on ATXs.",
		Effects: []string{
			all + " will resume initializing data, registering and proving.",
			"Rewards go to `" + now.Coinbase + "`, unless an identity has its own coinbase.",
		},
		do: submit(c.Actions.StartSmeshing, nil),
	}, {
		Name: "stop", Title: "Stop smeshing", Summary: "Pause work on ATXs. Nothing is deleted.", Risky: true,
		Effects: []string{
			all +
				" will stop initializing data, registering and proving, even after a restart. Running tasks are " +
				"cancelled.",
			"An identity that misses a deadline earns nothing for an epoch.",
			"Keys and data are kept. Published ATXs still earn their rewards.",
		},
		do: submit(c.Actions.StopSmeshing, nil),
	}, {
		Name: "coinbase", Title: "Change coinbase", Summary: "Send future rewards to another account.", Risky: true,
		Effects: []string{
			"Rewards go to this account starting with the next ATX that has no proof yet. Published ATXs keep their " +
				"coinbase.",
			"Rewards sent to the wrong address cannot be recovered.",
			"The node's coinbase is currently `" + now.Coinbase + "`.",
		},
		Fields: []field{
			{
				Name: "coinbase", Label: "New coinbase", Help: "Leave empty to reset an identity to the node's " +
					"coinbase.",
				Optional: true,
			},
			{
				Name: "identity", Label: "Identities",
				Help:     selectorsHelp + " Leave empty to change all identities that have no coinbase of their own.",
				Optional: true,
			},
		},
		do: submit(c.Actions.SetCoinbase, func(r *request, in *pb.SetCoinbaseRequest) {
			in.Coinbase = r.text("coinbase")
			in.Identities = strings.Fields(r.text("identity"))
		}),
		prepare: c.showOwnCoinbase,
	}}
}

// showOwnCoinbase fills in the coinbase of the form's identity, which an empty field would remove.
func (c *Console) showOwnCoinbase(ctx context.Context, r *request, f *form) error {
	if r.text("identity") == "" {
		return nil
	}
	identity, err := r.snapshot.Find(r.text("identity"))
	if err != nil {
		return nil //nolint:nilerr // the action refuses the name
	}
	options, err := activation.OptionsOf(ctx, c.Node.DB, identity.Node)
	if err != nil || options.Coinbase == nil {
		return err
	}
	own := c.Node.Text(*options.Coinbase)
	f.Effects = append(f.Effects, identity.Name+" currently has its own coinbase, `"+own+"`.")
	if r.Method != http.MethodPost {
		f.Fields[0].Value = own
	}
	return nil
}

func (c *Console) unitsHelp() string {
	p := &c.Node.Network.Post
	return fmt.Sprintf("At least %d, of %s each.", p.MinNumUnits, humanize.IBytes(p.LabelsPerUnit*post.LabelSize))
}

func (c *Console) dataForms() []form {
	p := &c.Node.Network.Post
	identity := field{Name: "identity", Label: "Identity", Help: "A name or an id."}
	units := c.unitsHelp() + " "
	return []form{{
		Name: "add-identities", Title: "Add identities", Summary: "Create keys and initialize their PoST data.",
		changesResources: true, HasPreview: true, NeedsPreview: true,
		Effects: []string{
			"The node creates key files in its `identities` directory. The keys are never sent to this page.",
			"Post-workers start writing the PoST data to their disks.",
		},
		Fields: []field{
			{Name: "count", Label: "Number", Help: "1 to 10,000.", Value: "1"},
			{
				Name: "prefix", Label: "Name", Help: "A number is appended: rack7 becomes rack7-0001.key.",
				Value: "identity",
			},
			{
				Name: "units", Label: "Units per identity",
				Help:  units + "Leave empty to follow the node's post-init-keys, for post-services.",
				Value: fmt.Sprint(p.MinNumUnits), Optional: true,
			},
			{Name: "coinbase", Label: "Coinbase", Help: "Leave empty to use the node's coinbase.", Optional: true},
			{
				Name: "placement", Label: "Placement",
				Help:     "The name of a storage worker or a disk, or WORKER:DISK. Leave empty for any disk.",
				Optional: true,
			},
		},
		do: submit(c.Actions.AddIdentities, func(r *request, in *pb.AddIdentitiesRequest) {
			in.Placement = r.text("placement")
			in.Count = r.number("count")
			in.Prefix = r.text("prefix")
			in.Units = r.positive("units")
			in.Coinbase = r.text("coinbase")
		}),
	}, {
		Name: "initialize", Title: "Initialize", Summary: "Initialize missing PoST data.",
		HasPreview: true, NeedsPreview: true,
		Effects: []string{
			"A post-worker computes the missing labels, which can take days. Labels on disk are kept.",
			"If the disk is just unmounted, mount it instead. Otherwise all its data is regenerated on another disk.",
		},
		Fields: []field{
			identity, {
				Name: "units", Label: "Units",
				Help: units + "Only for an identity that has been waiting for a post-service.", Optional: true,
			},
		},
		do: submit(c.Actions.InitializeData, func(r *request, in *pb.InitializeDataRequest) {
			in.Identity = r.text("identity")
			in.Units = r.positive("units")
		}),
	}, {
		Name: "check-data", Title: "Check data", Summary: "Find damaged PoST data before a proof does.",
		Effects: []string{
			"A post-worker recomputes a random sample of the labels on one core and compares it with the disk. No " +
				"file is changed.", "The result appears in the identity's tasks. Damage is also shown on the overview.",
		},
		Fields: []field{
			{Name: "identity", Label: "Identities", Help: "A name, an id, a pattern or a tag.", Optional: true},
			{Name: "disk", Label: "Or a disk", Help: "WORKER:DISK, or a storage worker.", Optional: true},
			{
				Name: "percent", Label: "Percentage of labels", Help: "0.0001 to 100.",
				Value: fmt.Sprintf("%.3g", max(0.0001, min(100, 1e6/float64(p.LabelsPerUnit)))),
			},
		},
		do: submit(c.Actions.CheckData, func(r *request, in *pb.CheckDataRequest) {
			in.Identity = r.text("identity")
			in.Disk = r.text("disk")
			in.Percent = r.decimal("percent")
		}),
		HasPreview: true,
	}}
}

func (c *Console) tagsForm() form {
	return form{
		Name: "tags", Title: "Change tags", Summary: "Record who owns identities, or where they are.",
		changesResources: true,
		Effects: []string{
			"Rewards count for the new tags from the next layer on. Earlier statements do not change.",
			"Other tags of these identities are kept.",
		},
		Fields: []field{
			identitiesField,
			{Name: "tags", Label: "Tags", Help: "Such as customer=acme,rack=7. An empty value removes a tag."},
		},
		do: submit(c.Actions.SetTags, func(r *request, in *pb.SetTagsRequest) {
			in.Identities = strings.Fields(r.text("identity"))
			var err error
			if in.Tags, err = tags.Parse(r.text("tags")); err != nil {
				r.parseErr = status.Error(codes.InvalidArgument, err.Error())
			}
		}),
	}
}

func (c *Console) scheduleForm() form {
	const refuse, accept = "change nothing", "change it anyway"
	var names []string
	for _, s := range c.Node.Schedules.All {
		names = append(names, s.Name)
	}
	set := func(ctx context.Context, in *pb.SetScheduleRequest) (*pb.Action, error) {
		reply, err := c.Actions.SetSchedule(ctx, in)
		return reply.GetAction(), err
	}
	return form{
		Name: "schedule", Title: "Change schedule", Summary: "Register with PoETs that have a different phase.",
		Risky:            true,
		changesResources: true,
		Effects: []string{
			"Each identity finishes its pending ATX first. Changing to an earlier phase usually costs an epoch.",
			"With `auto`, the node spreads each disk across the schedules so that its proofs fit in every gap.",
		},
		Fields: []field{
			identitiesField,
			{Name: "schedule", Label: "Schedule", Choices: append(names, schedule.Auto)},
			{Name: "loss", Label: "If it may cost an epoch", Choices: []string{refuse, accept}},
		},
		do: submit(set, func(r *request, in *pb.SetScheduleRequest) {
			in.Identities = strings.Fields(r.text("identity"))
			in.Schedule = r.text("schedule")
			in.AcceptLostEpoch = r.text("loss") == accept
		}),
	}
}

func (c *Console) logForm() form {
	levels := c.Actions.Levels.All()
	present := "This process's log level is `" + strings.ToLower(levels["app"].String()) + "`"
	for _, module := range slices.Sorted(maps.Keys(levels)) {
		if levels[module] != levels["app"] {
			present += fmt.Sprintf(", %s at `%s`", module, strings.ToLower(levels[module].String()))
		}
	}
	return form{
		Name: "log-level", Title: "Set log level", Summary: "Change log verbosity without a restart.",
		Effects: []string{
			"All running processes of the node use this level for the module until they restart.", present + ".",
		},
		Fields: []field{
			{Name: "module", Label: "Module", Help: "* means all modules.", Choices: c.Actions.LogModules()},
			{
				Name: "level", Label: "Level", Help: "debug can fill a disk.",
				Value: "info", Choices: actions.LogLevels(),
			},
		},
		do: submit(c.Actions.SetLogLevel, func(r *request, in *pb.SetLogLevelRequest) {
			in.Module = r.text("module")
			in.Level = r.text("level")
		}),
	}
}

func (c *Console) webhookForm() form {
	return form{
		Name: "test-webhook", Title: "Test the webhook", Summary: "Check that problem notifications reach you.",
		Effects: []string{"The URLs in `--webhook-url-file` and `--heartbeat-url-file` each receive a test message."},
		do:      submit(c.Actions.TestWebhook, nil),
	}
}
