package cli

import (
	"context"
	"fmt"
	"io"

	"github.com/dustin/go-humanize"
	"github.com/spf13/cobra"
	"google.golang.org/grpc"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
	"github.com/smeshery/smeshery/internal/farm/outlook"
)

func nodeForecast(e *env) *cobra.Command {
	return nodeCall(e, "forecast", "show each disk's margin to the end of its cycle gaps",
		func(ctx context.Context, c *grpc.ClientConn, _ []string) (*pb.Work, error) {
			all, err := pb.NewNodeServiceClient(c).GetWork(ctx, new(pb.GetWorkRequest))
			return &pb.Work{Disks: all.GetDisks()}, err
		}, showForecast)
}

func showForecast(w io.Writer, r *pb.Work) {
	printRow(w, "disk", "speed", "measured", "schedule", "proofs", "nonces", "last proof", "gap closes", "margin")
	var notes []string
	for _, d := range r.Disks {
		switch {
		case d.Error != "":
			notes = append(notes, fmt.Sprintf("%s is not available: %s", d.Place, d.Error))
		case d.BytesPerSecond == 0 && d.Identities > 0:
			notes = append(notes, d.Place+" is not measured yet. That needs complete PoST data on it.")
		}
		for _, g := range d.Gaps {
			printRow(w, d.Place, humanize.Bytes(uint64(d.BytesPerSecond))+"/s", localTime(d.Measured), g.Schedule,
				g.Proofs, g.Nonces, localTime(g.Expected), localTime(g.Gap.GetCloses()),
				outlook.Duration(g.Margin.AsDuration()))
			if g.Advice != "" {
				notes = append(notes, fmt.Sprintf("%s is too slow for %s. %s", d.Place, g.Schedule, g.Advice))
			}
		}
	}
	for i, note := range notes {
		if i == 0 {
			fmt.Fprintln(w)
		}
		printRow(w, note)
	}
}

func showProofs(w io.Writer, all []*pb.Proof) {
	for i, p := range all {
		if i == 0 {
			fmt.Fprintln(w)
			printRow(w, "proof ended", "disk", "read", "passes", "nonces", "k2pow", "reading", "version")
		}
		printRow(w, localTime(p.Ended), p.Disk, humanize.IBytes(p.Bytes), p.Passes, p.Nonces,
			p.K2Pow.AsDuration(), p.Reading.AsDuration(), p.Version)
	}
}
