package p2p

import (
	"context"
	"fmt"
	"time"

	dht "github.com/libp2p/go-libp2p-kad-dht"
	record "github.com/libp2p/go-libp2p-record"
)

// dhtPrefix makes peer.DHTProtocol of the library's protocol.
const dhtPrefix = "/spacekad"

// startDHT joins the network's DHT (spec 08 §3.1). It has to be closed.
func (h *Host) startDHT() (*dht.IpfsDHT, error) {
	mode := dht.ModeAutoServer
	if h.cfg.Bootnode || h.cfg.ForceDHTServer {
		mode = dht.ModeServer
	}
	options := []dht.Option{
		dht.ProtocolPrefix(dhtPrefix),
		dht.Mode(mode),
		dht.Validator(record.NamespacedValidator{"pk": record.PublicKeyValidator{}}),
		dht.Datastore(newRecords(maxRecords)),
		dht.BucketSize(20), dht.Concurrency(10), dht.Resiliency(3),
		dht.RoutingTableRefreshPeriod(10 * time.Minute),
		dht.RoutingTableRefreshQueryTimeout(10 * time.Second),
		dht.RoutingTableLatencyTolerance(10 * time.Second),
		dht.MaxRecordAge(48 * time.Hour),
	}
	if !h.cfg.PrivateNetwork {
		options = append(options, dht.QueryFilter(dht.PublicQueryFilter),
			dht.RoutingTableFilter(dht.PublicRoutingTableFilter))
	}
	d, err := dht.New(h.libp2p, options...)
	if err != nil {
		return nil, fmt.Errorf("dht: %w", err)
	}
	return d, nil
}

// searchDHT fills the routing table, which connects to the peers that it finds.
func (h *Host) searchDHT(ctx context.Context) {
	if h.dht == nil {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, searchTime)
	defer cancel()
	select {
	case <-ctx.Done():
	case err := <-h.dht.RefreshRoutingTable():
		if err != nil && ctx.Err() == nil {
			h.log.Info("search for peers failed", "err", err)
		}
	}
}
