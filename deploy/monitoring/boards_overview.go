package monitoring

import (
	"github.com/grafana/grafana-foundation-sdk/go/common"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
	"github.com/grafana/grafana-foundation-sdk/go/units"

	"github.com/smeshery/smeshery/internal/domain/problems"
)

// overview is the name of the dashboard with which an operator begins.
const overview = "overview"

// The dashboards with the details.
var (
	networkDetails    = detailBoard{"network", "Network"}
	consensusDetails  = detailBoard{"consensus", "Consensus"}
	identitiesDetails = detailBoard{"identities", "Identities"}
	postDetails       = detailBoard{"post", "PoST work"}
	poetDetails       = detailBoard{"poet", "PoET"}
	busDetails        = detailBoard{"bus", "Bus"}
	databaseDetails   = detailBoard{"database", "Database"}
	apiDetails        = detailBoard{"api", "API and processes"}

	allDetails = []detailBoard{
		networkDetails, consensusDetails, identitiesDetails, postDetails, poetDetails, busDetails, databaseDetails,
		apiDetails,
	}
)

const (
	diskAvailable = "smeshery_api_gateway_disk_available"
	diskMargin    = "smeshery_api_gateway_disk_gap_margin_seconds"
)

func overviewBoard() *dashboard.DashboardBuilder {
	return board(overview, "Overview").
		WithPanel(healthTiles()).
		WithPanel(causesTable()).
		WithPanel(consequencesTable()).
		WithPanel(nodesTable()).
		WithPanel(disksTable())
}

func healthTiles() *panel {
	builder := tiles("Health", units.NoUnit, query(health())).Span(24).Height(5).
		ColorMode(common.BigValueColorModeBackground).TextMode(common.BigValueTextModeValueAndName).
		NoValue("No node is scraped").
		OverrideByQuery("A", []dashboard.DynamicConfigValue{
			{Id: "links", Value: linksTo(allDetails, "${__field.labels.network}")},
		})
	return (&panel{builder: builder}).
		shows("The state of each node. A node is green only if its gateway has checked it in the last two minutes, "+
			"and found no problems. Yellow means that it is starting or catching up. Click a node for its details.").
		badOn(healthScale(), "orange for a warning, or if one of several gateways is down. "+
			"Red for a critical problem, or if the node's state is unknown. A node that you have removed stays red "+
			"for 14 days.")
}

func nodeColumn() column { return column{title: "Node", label: "network", details: allDetails} }

func problemColumn() column { return column{title: "Problem", label: "problem"} }

func causesTable() *panel {
	severities := colored(yellow)
	severities.names = map[string]dashboard.ValueMappingResult{
		string(problems.Critical): {Color: new(red)},
		string(problems.Warning):  {Color: new(orange)},
	}
	builder := newTable("Problems", ascending("Severity"),
		nodeColumn(),
		problemColumn(),
		column{title: "Severity", label: "severity", scale: severities},
		column{expr: causes(), hidden: true},
	)
	return (&panel{builder: builder.Span(12).Height(7).NoValue("None reported")}).
		shows("Root causes, and notices, which need no action. The node's status and its console say what each " +
			"problem costs, and what to do.").
		bad("each row with the severity critical or warning.")
}

func consequencesTable() *panel {
	builder := newTable("Consequences", ascending("Caused by"),
		nodeColumn(),
		problemColumn(),
		column{title: "Caused by", label: "cause"},
		column{expr: consequences(), hidden: true},
	)
	return (&panel{builder: builder.Span(12).Height(7).NoValue("None reported")}).
		shows("Problems caused by another problem.").
		noLimit("They clear with their root cause, so start with the Problems table.")
}

func nodesTable() *panel {
	income := func(title, part string, s scale) column {
		expr := highest(`smeshery_api_gateway_income_smh{epoch="current", part="` + part + `"}`)
		return column{title: title, expr: expr, unit: units.Short, scale: s, details: []detailBoard{identitiesDetails}}
	}
	badDisks := count(nodesWith(diskAvailable+" == 0", "storage_worker", "disk"))
	knownDisks := "0 * " + nodesWith(diskAvailable)
	builder := newTable("Nodes", ascending("Health").Desc(true),
		nodeColumn(),
		column{title: "Health", expr: health(), scale: healthScale()},
		column{
			title: "Layers behind", expr: behindClock(appliedLayer()), scale: layersBehindScale(),
			details: []detailBoard{networkDetails},
		},
		column{title: "Peers", expr: peers(), scale: peersScale(), details: []detailBoard{networkDetails}},
		column{title: "Next deadline", label: "deadline"},
		column{
			title: "Time left", expr: lowest("smeshery_api_gateway_next_deadline_seconds", "deadline"),
			unit: units.DurationSeconds, details: []detailBoard{identitiesDetails},
		},
		income("Expected SMH", "expected", scale{}),
		income("Paid SMH", "paid", scale{}),
		income("Lost SMH", "lost", colored(green, step(aboveZero, orange))),
		column{
			title: "Bad disks", expr: firstOf(badDisks, knownDisks), scale: colored(green, step(1, red)).naming("None"),
			details: []detailBoard{postDetails},
		},
		column{
			title: "Free space", expr: lowest("smeshery_process_disk_free_bytes / smeshery_process_disk_size_bytes"),
			unit: units.PercentUnit, scale: colored(red, step(0.1, green)), details: []detailBoard{databaseDetails},
		},
	)
	return (&panel{builder: builder}).
		shows("Each node with its next deadline, its income in the current epoch, and its disks. " +
			"Bad disks are unavailable PoST data disks. Free space is that of the node's fullest directory.").
		bad("a node that is layers behind, has no peers, has lost income, has a bad disk, or has less than a tenth " +
			"of its space free. A standalone network has no peers.")
}

func disksTable() *panel {
	perDisk := []string{"storage_worker", "disk"}
	figure := func(title, unit, name string) column {
		return column{title: title, unit: unit, expr: highest("smeshery_api_gateway_disk_"+name, perDisk...)}
	}
	builder := newTable("PoST data disks", ascending("Available"),
		nodeColumn(),
		column{title: "Storage worker", label: "storage_worker"},
		column{title: "Disk", label: "disk", details: []detailBoard{postDetails}},
		column{title: "Available", expr: lowest(diskAvailable, perDisk...), scale: noOrYes()},
		column{
			title: "Margin in the gap", expr: lowest(diskMargin, perDisk...), unit: units.Seconds,
			scale: colored(red, step(0, green)),
		},
		figure("Identities", units.NoUnit, "identities"),
		figure("Size", units.BytesIEC, "size_bytes"),
		figure("Free for data", units.BytesIEC, "free_for_data_bytes"),
		figure("Expected SMH", units.Short, "income_smh"),
	)
	return (&panel{builder: builder.Height(10).NoValue("None reported")}).
		shows("Each disk, with its free space for new data and its identities' expected income in the current epoch.").
		bad("a disk that is unavailable, or whose proofs will not fit in the cycle gap, " +
			"so that its margin is negative. A full disk is normal.")
}

func noOrYes() scale { return colored(red, step(1, green)).naming("No", "Yes") }

func layersBehindScale() scale {
	return colored(green, step(problems.AppliedLag+1, orange), step(problems.StateLag+1, red))
}

// peersScale is not red for 0, because a standalone network has no peers.
func peersScale() scale { return colored(red, step(0, orange), step(1, green)) }
