package postworker

import (
	"cmp"
	"context"
	"fmt"
	"io/fs"
	"os"
	"reflect"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"

	"golang.org/x/time/rate"

	"github.com/smeshery/smeshery/internal/contract"
	"github.com/smeshery/smeshery/internal/platform/actor"
	"github.com/smeshery/smeshery/internal/platform/hostos"
	"github.com/smeshery/smeshery/internal/platform/mtls"
	"github.com/smeshery/smeshery/internal/post/enrollment"
	"github.com/smeshery/smeshery/internal/post/provider"
)

// quietAfter is for how long a worker reports regularly after a task or a notice. It is also the longest pause of its
// reports.
const quietAfter = time.Minute

// report describes the worker to the queue, and fetches the requests of operators. When ctx ends, a last report says
// that it has stopped.
func (s *Service) report(ctx context.Context, copyAddresses func() []string, requests *configurer) {
	var r, sent contract.ReportRequest
	var pausedUntil time.Time
	lastActive := time.Now()
	devices := s.deviceNames()
	hardware := rate.Sometimes{Interval: time.Minute} // reading it costs more than the report
	for !r.Stopped {
		r.Stopped = ctx.Err() != nil
		s.describe(&r, devices)
		hardware.Do(func() {
			r.Temperatures = temperatures(os.DirFS("/sys/class/hwmon"))
			r.LinkRate = hostos.LinkRate()
		})
		r.CopyAddresses = copyAddresses()
		r.Results = requests.unsentResults()
		if s.hasNews.Swap(false) || s.running.has(func(*job) bool { return true }) || s.connectionErr() != nil {
			lastActive = time.Now()
		}
		r.Quiet = time.Since(lastActive) >= quietAfter
		if isRepeat := time.Now().Before(pausedUntil) && reflect.DeepEqual(r, sent); !isRepeat {
			sent, pausedUntil = r, time.Time{}
			if mayPause := s.sendReport(ctx, &r, requests); mayPause {
				pausedUntil = time.Now().Add(quietAfter)
			}
		}
		_ = s.reportNow.Sleep(ctx, actor.OnBeat(time.Now(), contract.WorkerReportInterval))
	}
}

// describe fills in what the worker computes with, and which tasks it could take.
func (s *Service) describe(r *contract.ReportRequest, devices []string) {
	r.Devices = devices
	if gpus := s.gpus.current(); gpus != nil {
		r.Devices = append([]string{"[GPU workers]"}, devices...)
	}
	r.Refusal = s.refusal()
	mayProve := slices.Contains(s.cfg.Kinds, contract.PostProve) && len(s.disks.list()) > 0
	r.Delegates = s.cfg.delegates() && mayProve
	// A kind is idle unless its lane is busy.
	r.Idle = slices.DeleteFunc(contract.TaskKinds(), func(kind contract.TaskKind) bool {
		return slices.ContainsFunc(s.lanes, func(l *lane) bool { return l.kind == kind && !l.idle.Load() })
	})
}

// sendReport sends a report, also after the end of ctx, and acts on the reply.
func (s *Service) sendReport(ctx context.Context, r *contract.ReportRequest, requests *configurer) (mayPause bool) {
	sending, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
	defer cancel()
	reply, err := s.deps.Queue.Report(sending, s.workerWithKey(), *r)
	s.reportErr.Store(&err)
	if err != nil {
		s.deps.Log.Debug("worker report failed", "err", err)
		return false
	}
	requests.setOpen(reply.Requests)
	requests.mounts.occupied.Store(&reply.Occupied)
	s.guardDisks(reply.Guarded)
	return reply.MayPause
}

// workerWithKey adds the key of the node's own worker, which shows the queue no certificate.
func (s *Service) workerWithKey() contract.Worker {
	worker := s.worker
	if worker.Role == contract.OwnRole && s.cfg.CertDir != "" {
		if credentials, err := enrollment.LoadCredentials(s.cfg.CertDir); err == nil { // a lone worker has none
			worker.Key = mtls.Fingerprint(credentials.Leaf)
		}
	}
	return worker
}

// whyUnreported returns why the node gets no reports; nil if it does. The error of the connection comes first,
// because a report often ends with its timeout before it has that error.
func (s *Service) whyUnreported() error {
	if err := s.connectionErr(); err != nil {
		return err
	}
	if last := s.reportErr.Load(); last != nil {
		return *last
	}
	return nil
}

// refusal returns why the queue refuses one of the disks; empty if it refuses none.
func (s *Service) refusal() (text string) {
	for _, d := range s.disks.list() {
		d.mu.Lock()
		text = cmp.Or(text, d.refusal)
		d.mu.Unlock()
	}
	return text
}

// deviceNames returns what computes on this machine. It loads OpenCL only if devices are configured.
func (s *Service) deviceNames() (names []string) {
	for _, id := range s.cfg.Providers {
		name := fmt.Sprintf("provider %d: not available", id)
		all, _ := provider.List() // a task that needs the device logs the reason
		if i := slices.IndexFunc(all, func(p provider.Provider) bool { return p.ID == id }); i >= 0 {
			name = all[i].Name
		}
		names = append(names, name)
	}
	return append(names, fmt.Sprintf("[CPU] %d of %d cores", s.cfg.Threads, runtime.NumCPU()))
}

// sensors has the kinds of devices by the names of Linux's drivers. Hard disks are left out:
// reading their sensor can keep them from spinning down.
var sensors = map[string]string{
	"coretemp": "CPU", "k10temp": "CPU", "cpu_thermal": "CPU", "amdgpu": "GPU", "nouveau": "GPU",
	"i915": "GPU", "nvme": "NVMe",
}

// temperatures reads the first sensor of each known device in Linux's hwmon, in degrees Celsius.
func temperatures(hwmon fs.FS) map[string]float64 {
	out := make(map[string]float64)
	count := make(map[string]int)
	line := func(path string) string {
		raw, _ := fs.ReadFile(hwmon, path) // a missing sensor is unknown
		return strings.TrimSpace(string(raw))
	}
	devices, _ := fs.Glob(hwmon, "hwmon*")
	for _, dir := range devices {
		kind, ok := sensors[line(dir+"/name")]
		if !ok {
			continue
		}
		if milli, err := strconv.Atoi(line(dir + "/temp1_input")); err == nil {
			out[fmt.Sprintf("%s %d", kind, count[kind])] = float64(milli) / 1000
		}
		count[kind]++
	}
	return out
}
