package render

import (
	"fmt"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// Destinations passes the rows that say where the rewards and the backups of a node go, and who has chosen that.
func Destinations(status *pb.Status, row func(title, text string)) {
	to := status.Destinations
	if to == nil {
		return
	}
	if to.CoinbaseSource == "" {
		row("coinbase", "none; set --coinbase to earn rewards")
	} else {
		row("coinbase", fmt.Sprintf("%s (from %s)", status.Coinbase, to.CoinbaseSource))
	}
	if to.Wallet != "" {
		row("wallet", to.Wallet+" (not in any backup)")
	}
	if to.Backup != "" {
		row("backup to", fmt.Sprintf("%s (from %s)", to.Backup, to.BackupSource))
	}
}
