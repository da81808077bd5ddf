package node

import (
	"cmp"
	"os"
	"path/filepath"

	"github.com/smeshery/smeshery/app/node/datadir"
	"github.com/smeshery/smeshery/internal/contract"
)

// destinations returns where the configuration sends the rewards and the backups.
func (c *Config) destinations() contract.Destinations {
	s := c.Settings
	out := contract.Destinations{Backup: s.Smeshery.Backup.Destination}
	if out.Backup != "" {
		out.BackupSource = s.Source("smeshery.backup-destination")
	}
	if s.Smeshing.Coinbase != "" {
		out.CoinbaseSource = cmp.Or(s.Source("smeshing.smeshing-coinbase"), "the data directory")
	}
	wallet := filepath.Join(c.DataDir, datadir.WalletFile)
	if _, err := os.Stat(wallet); err == nil {
		out.Wallet = wallet
	}
	return out
}
