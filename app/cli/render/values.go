package render

import (
	"fmt"
	"time"

	"google.golang.org/protobuf/types/known/timestamppb"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// Time returns a time in the local zone, or a dash if there is none.
func Time(t *timestamppb.Timestamp) string {
	if t == nil {
		return "-"
	}
	return t.AsTime().Local().Format(time.DateTime)
}

// Percent returns how much of some work is done.
func Percent(p *pb.Progress) string {
	return fmt.Sprintf("%d%%", 100*p.GetDone()/max(1, p.GetTotal()))
}

// epochTitle marks an epoch that has not begun, whose zeros are no results.
func epochTitle(epoch, present uint32) string {
	if epoch > present {
		return fmt.Sprintf("epoch %d (not begun)", epoch)
	}
	return fmt.Sprint("epoch ", epoch)
}
