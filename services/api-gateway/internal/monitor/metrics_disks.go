package monitor

import (
	"math"

	"github.com/prometheus/client_golang/prometheus"

	pb "github.com/smeshery/smeshery/api/smeshery/v1"
)

// diskMetrics exports the disks of the last status.
type diskMetrics struct {
	monitor *Monitor
	gauges  []diskGauge
}

type diskGauge struct {
	desc *prometheus.Desc
	// value is NaN while it is unknown. The disk then has no series.
	value func(*pb.Disk) float64
}

func newDiskMetrics(m *Monitor) *diskMetrics {
	c := &diskMetrics{monitor: m}
	add := func(name, help string, value func(*pb.Disk) float64) {
		desc := prometheus.NewDesc("smeshery_api_gateway_disk_"+name, help, []string{"storage_worker", "disk"}, nil)
		c.gauges = append(c.gauges, diskGauge{desc, value})
	}
	add("available", "1 if a PoST disk is usable.", func(d *pb.Disk) float64 { return oneIf(d.Error == "") })
	add("size_bytes", "Size of a disk's filesystem.", func(d *pb.Disk) float64 { return float64(d.Size) })
	add("free_for_data_bytes", "Space left on a disk for new data.", func(d *pb.Disk) float64 {
		return float64(d.FreeForData)
	})
	add("data_bytes", "Size of the identities' data on a disk.", func(d *pb.Disk) float64 { return float64(d.Bytes) })
	add("unused_bytes", "Size of the unused copies on a disk.",
		func(d *pb.Disk) float64 { return float64(d.UnusedBytes) })
	add("identities", "Identities that use a disk.", func(d *pb.Disk) float64 { return float64(d.Identities) })
	add("read_bytes_per_second", "Measured read speed of a disk; 0 if unknown.", (*pb.Disk).GetBytesPerSecond)
	add("drain_left_bytes", "Data that a drain still has to move off a disk.", func(d *pb.Disk) float64 {
		return float64(d.Drain.GetTotal() - d.Drain.GetDone())
	})
	add("income_smh", "Expected income of a disk's identities in the current epoch.", func(d *pb.Disk) float64 {
		return inSMH(d.Income.GetExpected())
	})
	add("gap_margin_seconds", "Time that a disk's proofs will leave in the tightest upcoming cycle gap; absent "+
		"without a forecast.",
		smallestMargin)
	return c
}

func smallestMargin(d *pb.Disk) float64 {
	if len(d.Gaps) == 0 {
		return math.NaN()
	}
	smallest := math.Inf(1)
	for _, gap := range d.Gaps {
		smallest = min(smallest, gap.Margin.AsDuration().Seconds())
	}
	return smallest
}

func oneIf(condition bool) float64 {
	if condition {
		return 1
	}
	return 0
}

// Describe implements prometheus.Collector.
func (c *diskMetrics) Describe(ch chan<- *prometheus.Desc) {
	for _, gauge := range c.gauges {
		ch <- gauge.desc
	}
}

// Collect implements prometheus.Collector. A missing disk and its replacement have one place, and so one series, which
// is that of the disk with more identities.
func (c *diskMetrics) Collect(ch chan<- prometheus.Metric) {
	snapshot := c.monitor.Last()
	if snapshot == nil {
		return
	}
	byPlace := make(map[[2]string]*pb.Disk)
	for _, disk := range snapshot.work.Disks {
		labels := [2]string{disk.StorageWorker, disk.Name}
		other := byPlace[labels]
		if other == nil || disk.Identities > other.Identities {
			byPlace[labels] = disk
		}
	}
	for labels, disk := range byPlace {
		for _, gauge := range c.gauges {
			if value := gauge.value(disk); !math.IsNaN(value) {
				ch <- prometheus.MustNewConstMetric(gauge.desc, prometheus.GaugeValue, value, labels[:]...)
			}
		}
	}
}
