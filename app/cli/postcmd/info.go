package postcmd

import (
	"context"
	"errors"
	"fmt"

	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"

	"github.com/smeshery/smeshery/app/cli/command"
	"github.com/smeshery/smeshery/app/cli/terminal"
	"github.com/smeshery/smeshery/internal/post/postdata"
	"github.com/smeshery/smeshery/pkg/post"
)

// DataInfo describes a directory with PoST data.
type DataInfo struct {
	Identity      string  `json:"identity"`
	Commitment    string  `json:"commitment"`
	Units         uint32  `json:"num_units"`
	LabelsPerUnit uint64  `json:"labels_per_unit"`
	Files         uint64  `json:"files"`
	MaxFileSize   uint64  `json:"max_file_size"`
	Labels        uint64  `json:"labels"`
	OnDisk        uint64  `json:"labels_on_disk"`
	Nonce         *uint64 `json:"nonce"`
	Complete      bool    `json:"complete"`
	Key           bool    `json:"identity_key"`
	// Problem is why data with all labels is not complete, or what is wrong with incomplete data.
	Problem string `json:"problem,omitempty"`
}

func postInfo(ui *terminal.UI) *cobra.Command {
	f := newPostFlags("info --dir DIR", "describe PoST data",
		"Describes the PoST data in a directory and verifies its VRF nonce. The exit code is 1 if the data is "+
			"incomplete or the nonce is wrong.")
	f.jsonFlag()
	return f.withParams(func(_ context.Context, params post.Params) error {
		info, err := f.printInfo(ui, &params)
		if err != nil {
			return err
		}
		return command.Verdict(info.Complete, nil)
	})
}

// printInfo prints and returns the description of the data.
func (f *postFlags) printInfo(ui *terminal.UI, params *post.Params) (*DataInfo, error) {
	info, err := describe(f, params)
	if err != nil {
		return nil, err
	}
	if f.json {
		return info, ui.PrintJSON(info)
	}
	info.print(ui)
	return info, nil
}

// describe measures the data in the directory. It fails if the key file there belongs to another identity.
func describe(f *postFlags, params *post.Params) (*DataInfo, error) {
	meta, err := postdata.LoadMetadata(postdata.At(*f.dir))
	if err != nil {
		return nil, err
	}
	stored, err := postdata.Measure(postdata.At(*f.dir), meta)
	if err != nil {
		return nil, err
	}
	info := &DataInfo{
		Identity: meta.NodeID.String(), Commitment: meta.CommitmentATX.String(),
		Units: meta.NumUnits, LabelsPerUnit: meta.LabelsPerUnit,
		Files: stored.Layout.Files, MaxFileSize: meta.MaxFileSize, Labels: stored.Layout.Labels,
		OnDisk: stored.Labels, Nonce: meta.Nonce,
		Complete: stored.Complete,
	}
	key, ok, err := f.key()
	if err != nil {
		return nil, err
	}
	if ok && key != meta.NodeID {
		return nil, fmt.Errorf("%s is the key of %s, but the data belongs to %s", postKeyFile, key, meta.NodeID)
	}
	info.Key = ok
	if err := f.findFlaw(meta, &stored, params); err != nil {
		info.Complete = false
		info.Problem = err.Error()
	}
	return info, nil
}

// findFlaw returns what is wrong with data, apart from missing labels.
func (f *postFlags) findFlaw(meta *post.Metadata, stored *postdata.Stored, params *post.Params) error {
	if err := postdata.Surplus(postdata.At(*f.dir), meta); err != nil {
		return fmt.Errorf("%w; the metadata may belong to different data", err)
	}
	mayStillFindNonce := meta.Nonce == nil && stored.Labels != stored.Layout.Labels
	if stored.Labels == 0 || mayStillFindNonce {
		return nil
	}
	cost, err := f.cost(meta, params)
	switch {
	case err != nil:
		return fmt.Errorf("%w; run post verify", err)
	case meta.Nonce != nil:
		return postdata.CheckNonce(meta, cost)
	case meta.LastPosition != nil:
		return errors.New("the search for the VRF nonce beyond the data was interrupted; run post init")
	}
	return errNoNonce
}

func (i *DataInfo) print(ui *terminal.UI) {
	nonce := "not found yet"
	if i.Nonce != nil {
		nonce = fmt.Sprint(*i.Nonce)
	}
	state := "complete"
	switch {
	case i.Problem != "":
		state = "not usable: " + i.Problem
	case i.OnDisk < i.Labels:
		state = fmt.Sprintf("incomplete, %.1f %% on disk", min(100*float64(i.OnDisk)/float64(i.Labels), 99.9))
	}
	for _, line := range [][2]string{
		{"identity", i.Identity}, {"commitment", i.Commitment},
		{
			"size", fmt.Sprintf("%s of %d labels, %d bytes in %d files",
				english.Plural(int(i.Units), "unit", ""), i.LabelsPerUnit, i.Labels*post.LabelSize, i.Files),
		},
		{"VRF nonce", nonce}, {"state", state},
	} {
		fmt.Fprintf(ui.Stdout, "%-11s %s\n", line[0], line[1])
	}
}
