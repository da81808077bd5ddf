package monitoring

import "github.com/smeshery/smeshery/internal/platform/problems"

const rate = "[$__rate_interval]"

// quantile returns the 95th percentile of a histogram by labels.
func quantile(metric, by string) string {
	if by != "" {
		by = ", " + by
	}
	return "histogram_quantile(0.95, sum by (le" + by + ") (rate(" + metric + "_bucket" + rate + ")))"
}

func networkBoard() Dashboard {
	return Dashboard{UID: "network", Title: "Network", Rows: []Row{
		{"Now", []Panel{
			{Title: "Epoch", Unit: "short", Stat: true, Queries: []Query{{"max(smeshery_consensus_clock_epoch)", ""}}},
			{
				Title: "Current layer", Unit: "short", Stat: true, Queries: []Query{
					{"max(smeshery_consensus_clock_layer)", ""},
				},
			},
			{
				Title: "Applied layer", Unit: "short", Stat: true, Queries: []Query{
					{"max(smeshery_state_applied_layer)", ""},
				},
			},
			{Title: "Layers behind", Help: "Of state, behind the clock. One is normal.", Unit: "short", Stat: true,
				Queries: []Query{
					{"max(smeshery_consensus_clock_layer) - max(smeshery_state_applied_layer)", ""},
				}},
			{Title: "Synced", Unit: "short", Stat: true, Queries: []Query{{"max(smeshery_consensus_synced)", ""}}},
			{
				Title: "Peers", Help: "A standalone network has none.", Unit: "short",
				Stat: true, Queries: []Query{{"sum(smeshery_gossip_peers)", ""}},
			},
		}},
		{"Problems", []Panel{
			{Title: "Problems", Help: "The runbook has an entry for each.", Unit: "short", Queries: []Query{
				{orZero("max by (problem) (" + problems.NodeMetric + ")"), "{{problem}}"},
				{orZero("max by (problem) (" + problems.ProcessMetric + ")"), "{{problem}}"},
			}},
		}},
		{"Layers", []Panel{
			{Title: "Layers", Unit: "short", Queries: []Query{
				{"max(smeshery_consensus_clock_layer)", "clock"},
				{"max(smeshery_consensus_processed_layer)", "processed"},
				{"max(smeshery_consensus_verified_layer)", "verified"},
				{"max(smeshery_state_applied_layer)", "applied"},
			}},
			{Title: "Blocks and transactions", Help: "Transactions of applied blocks, and in the mempool.",
				Unit: "short", Queries: []Query{
					{"sum(smeshery_state_mempool_transactions)", "mempool"},
					{
						orZero("sum by (outcome) (increase(smeshery_state_transactions_total" + rate + "))"),
						"{{outcome}}",
					},
				}},
			{
				Title: "Applying a block, 95th percentile", Unit: "s", Queries: []Query{
					{quantile("smeshery_state_layer_seconds", "phase"), "{{phase}}"},
				},
			},
		}},
		{"Gossip", []Panel{
			{Title: "Local messages by topic", Unit: "ops", Queries: []Query{
				{
					`sum by (topic) (rate(smeshery_gossip_local_messages_total{outcome="published"}` + rate + "))",
					"{{topic}}",
				},
			}},
			{Title: "Local messages by outcome", Unit: "ops", Stacked: true, Queries: []Query{
				{"sum by (outcome) (rate(smeshery_gossip_local_messages_total" + rate + "))", "{{outcome}}"},
			}},
			{Title: "Validated ATXs, malfeasance proofs and PoET proofs", Unit: "ops", Queries: []Query{
				{
					"sum by (object, result) (rate(smeshery_activation_objects_total" + rate + "))",
					"{{object}} {{result}}",
				},
			}},
			{Title: "Blocks and transactions validated", Unit: "ops", Queries: []Query{
				{
					orZero("sum by (kind, result) (rate(smeshery_state_validations_total" + rate + "))"),
					"{{kind}} {{result}}",
				},
			}},
			{Title: "Requests of peers", Unit: "ops", Queries: []Query{
				{
					"sum by (protocol, outcome) (rate(smeshery_gossip_requests_served_total" + rate + "))",
					"{{protocol}} {{outcome}}",
				},
			}},
			{Title: "Objects fetched from peers", Help: "Failed: no peer provided the object in time.", Unit: "ops",
				Queries: []Query{
					{
						"sum by (kind, outcome) (rate(smeshery_gossip_fetched_objects_total" + rate + "))",
						"{{kind}} {{outcome}}",
					},
				}},
		}},
		{"Peers", []Panel{
			{Title: "Connections", Help: "A standalone network has none.", Unit: "short", Queries: []Query{
				{orZero("sum by (direction) (smeshery_gossip_connections)"), "{{direction}}"},
			}},
			{Title: "Traffic", Unit: "Bps", Queries: []Query{
				{
					orZero("sum by (protocol, direction) (rate(smeshery_gossip_traffic_bytes_total" + rate + "))"),
					"{{protocol}} {{direction}}",
				},
			}},
			{
				Title: "Streams", Unit: "short", Queries: []Query{
					{orZero("sum by (protocol) (smeshery_gossip_streams)"), "{{protocol}}"},
				},
			},
			{Title: "Messages of peers", Help: "Duplicates are normal: several peers relay each message.", Unit: "ops",
				Queries: []Query{
					{orZero("sum by (outcome) (rate(smeshery_gossip_peer_messages_total" + rate + "))"), "{{outcome}}"},
				}},
			{Title: "Validation of peers' messages, 95th percentile", Unit: "s", Queries: []Query{
				{orZero(quantile("smeshery_gossip_validation_seconds", "topic")), "{{topic}}"},
			}},
			{
				Title: "Peers that relay a topic", Unit: "short", Queries: []Query{
					{orZero("min by (topic) (smeshery_gossip_mesh_peers)"), "{{topic}}"},
				},
			},
			{Title: "Dials and pings", Unit: "ops", Queries: []Query{
				{orZero("sum by (outcome) (rate(smeshery_gossip_dials_total" + rate + "))"), "dials {{outcome}}"},
				{orZero("sum by (outcome) (rate(smeshery_gossip_pings_total" + rate + "))"), "pings {{outcome}}"},
			}},
			{
				Title: "Clock", Help: "By how much the peers' clocks are ahead of the local one.",
				Unit: "s", Queries: []Query{{orZero("max(smeshery_gossip_clock_offset_seconds)"), "offset"}},
			},
			{Title: "Hostile or overloaded peers", Help: "Peers with low gossip scores, requests above the limits of " +
				"their protocol, and messages for peers that read too slowly.", Unit: "short", Queries: []Query{
				{orZero("sum(increase(smeshery_gossip_unsent_messages_total" + rate + "))"), "unsent"},
				{orZero("sum by (threshold) (smeshery_gossip_penalised_peers)"), "below {{threshold}}"},
				{
					orZero("sum by (protocol) (increase(smeshery_gossip_dropped_requests_total" + rate + "))"),
					"dropped {{protocol}}",
				},
			}},
		}},
	}}
}

func consensusBoard() Dashboard {
	return Dashboard{UID: "consensus", Title: "Consensus", Rows: []Row{
		{"Leadership", []Panel{
			{
				Title: "Leaders", Help: "Must be 1.", Unit: "short", Stat: true, Queries: []Query{
					{"sum(smeshery_consensus_leading)", ""},
				},
			},
			{
				Title: "Identities", Unit: "short", Stat: true, Queries: []Query{
					{"sum(smeshery_consensus_identities)", ""},
				},
			},
			{Title: "Beacon", Help: "1 if the epoch's beacon is known.", Unit: "short", Stat: true, Queries: []Query{
				{`max(smeshery_consensus_beacon_known{epoch="current"})`, "current"},
				{`max(smeshery_consensus_beacon_known{epoch="next"})`, "next"},
			}},
			{
				Title: "Skipped layers", Help: "In the selected time range.", Unit: "short", Stat: true,
				Queries: []Query{{"sum(increase(smeshery_consensus_layers_missed_total[$__range]))", ""}},
			},
		}},
		{"Proposals", []Panel{
			{Title: "Proposals", Unit: "short", Queries: []Query{
				{"sum(increase(smeshery_consensus_proposals_built_total" + rate + "))", "built"},
				{"sum(increase(smeshery_consensus_proposals_late_total" + rate + "))", "late"},
				{"sum(increase(smeshery_consensus_proposals_unsigned_total" + rate + "))", "not signed"},
			}},
			{Title: "Delay of proposals, 95th percentile", Help: "Must stay below hare's preround delay.", Unit: "s",
				Queries: []Query{
					{quantile("smeshery_consensus_proposals_delay_seconds", ""), "delay"},
				}},
			{
				Title: "Duties, 95th percentile", Unit: "s", Queries: []Query{
					{quantile("smeshery_consensus_duty_seconds", "duty"), "{{duty}}"},
				},
			},
			{Title: "Failed duties", Unit: "short", Queries: []Query{
				{"sum by (duty) (increase(smeshery_consensus_duties_failed_total" + rate + "))", "{{duty}}"},
			}},
		}},
		{"Hare", []Panel{
			{Title: "Layers by outcome", Unit: "short", Queries: []Query{
				{"sum by (outcome) (increase(smeshery_consensus_hare_layers_total" + rate + "))", "{{outcome}}"},
			}},
			{Title: "Blocks from hare outputs", Unit: "short", Queries: []Query{
				{"sum by (made) (increase(smeshery_consensus_hare_outputs_total" + rate + "))", "{{made}}"},
			}},
			{Title: "Messages of local identities", Unit: "ops", Queries: []Query{
				{"sum(rate(smeshery_consensus_hare_published_total" + rate + "))", "published"},
				{"sum(rate(smeshery_consensus_hare_unsigned_total" + rate + "))", "not signed"},
			}},
			{Title: "Delay of local messages after the round's start, 95th percentile", Unit: "s", Queries: []Query{
				{quantile("smeshery_consensus_hare_publish_delay_seconds", ""), "delay"},
			}},
			{Title: "Validated messages of peers", Unit: "ops", Queries: []Query{
				{orZero("sum by (result) (rate(smeshery_consensus_hare_messages_total" + rate + "))"), "{{result}}"},
			}},
			{
				Title: "Certify messages", Unit: "ops", Queries: []Query{
					{"sum(rate(smeshery_consensus_certify_published_total" + rate + "))", "published"},
				},
			},
		}},
		{"Beacon and tortoise", []Panel{
			{Title: "Beacon messages", Unit: "ops", Queries: []Query{
				{"sum(rate(smeshery_consensus_beacon_messages_published_total" + rate + "))", "published"},
				{"sum(rate(smeshery_consensus_beacon_requests_unsigned_total" + rate + "))", "not signed"},
			}},
			{
				Title: "Layers processed", Unit: "short", Queries: []Query{
					{"sum(increase(smeshery_consensus_layers_processed_total" + rate + "))", "processed"},
				},
			},
			{Title: "Behind the clock", Unit: "short", Queries: []Query{
				{"max(smeshery_consensus_clock_layer) - max(smeshery_consensus_processed_layer)", "processed"},
				{"max(smeshery_consensus_clock_layer) - max(smeshery_consensus_verified_layer)", "verified"},
				{"max(smeshery_consensus_clock_layer) - max(smeshery_consensus_in_state_layer)", "in state"},
			}},
			{
				Title: "Ballots validated", Unit: "ops", Queries: []Query{
					{"sum(rate(smeshery_consensus_ballots_total" + rate + "))", "ballots"},
				},
			},
			{Title: "VRF verification", Unit: "ops", Queries: []Query{
				{"sum(rate(smeshery_consensus_vrf_verifications_total" + rate + "))", "proofs"},
				{"sum(rate(smeshery_consensus_vrf_verification_seconds_total" + rate + "))", "cores"},
			}},
		}},
	}}
}
