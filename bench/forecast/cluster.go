package forecast

import (
	"cmp"
	"math"

	"github.com/assaydb/assay/bench/scale"
)

// cluster turns the size of a scan into a time. A node's processors, disk and link work at once, because a scan reads
// ahead while it computes, so the slowest of them sets the pace. Partial results are merged after the scan.
type cluster struct {
	deployment scale.Deployment
	hardware   Hardware
	store      ObjectStore
	measured   *Measurement
	probes     map[string]probe // nil without a trial
}

// These follow the scheduler.
const (
	taskRows     = 1 << 28 // scanned by one task that aggregates
	workerRows   = 1 << 19 // that justify one more core
	receiverRows = 1 << 17 // partial results that justify one more merging node
)

const (
	openedBytes = 200 << 10 // read on opening a local segment: footer, index and statistics
	maxPatients = 500e6     // caps the groups of per-patient aggregates
)

// demand is the seconds that a query keeps each resource of the busiest node fully occupied.
type demand struct {
	processors, disks, network float64
	chains, store              float64 // waiting for one request after another, and for the rate that the store admits
}

func (d demand) seconds() float64 { return max(d.processors, d.disks, d.network, d.chains, d.store) }

// forecast returns the time and price of one query.
func (c cluster) forecast(s scanSize, cond Conditions) Outcome {
	e, h, m := c.deployment, c.hardware, c.measured
	x := Outcome{Query: s.query, TB: e.TB, Nodes: e.Nodes, Conditions: cond, Busy: map[string]float64{}}
	capacity := float64(h.DiskCapacity) * float64(e.Nodes)
	if x.TooSmall = !cond.Cold && capacity > 0 && e.TB*1e12*float64(e.Replicas) > capacity; x.TooSmall {
		return x
	}
	x.Segments, x.Bytes, x.Athena = int64(s.segments), s.columnBytes, AthenaPrice(s.columnBytes)

	service, isLabBench := m.service(s.query)
	if !isLabBench && s.rows > 0 {
		service = c.probes[s.query].service()
	}
	planning := m.AnswerMS + m.PlanMS*float64(max(e.Hospitals*e.Months-measuredHospitals*measuredMonths, 0))/1e3
	if planning += service.OverheadMS; s.listed {
		planning += service.SegmentMS * max(s.segments-float64(service.Segments), 0)
	}

	var scan, merge demand
	var dealing float64
	switch {
	case s.rows == 0:
	case e.Nodes == 1 || h.Shared:
		scan = c.readDemand(s, service, cond, 1, &x)
		scan.processors = c.wholeQuerySeconds(s, service, cond)
	default:
		scan, merge = c.distribute(s, service, cond, &x)
		dealing = m.AssignNS * s.segments / 1e9
	}

	x.cpuSeconds += planning / 1000
	copies := float64(max(cond.Concurrent, 1))
	x.Seconds = planning/1000 + max(copies*scan.seconds(), dealing) + copies*merge.seconds()
	x.Price += x.Seconds / 3600 * h.HourPrice * float64(e.Nodes)
	x.Limit = "waiting"
	for _, busy := range []struct {
		kind    string
		seconds float64
	}{
		{"processors", copies * (scan.processors + merge.processors)},
		{"disks", copies * scan.disks},
		{"network", copies * (scan.network + merge.network)},
		{"round trips", copies * scan.chains},
		{"store's rate", copies * scan.store},
		{"coordinator", planning / 1000},
		{"dealing", dealing},
	} {
		if x.Busy[busy.kind] = busy.seconds / x.Seconds; x.Busy[busy.kind] > max(x.Busy[x.Limit], 0.25) {
			x.Limit = busy.kind
		}
	}
	return x
}

// wholeQuerySeconds returns the processors' time if the coordinator runs the query alone. It assumes that the measured
// parallelism scales with the core count.
func (c cluster) wholeQuerySeconds(s scanSize, service Service, cond Conditions) float64 {
	output := service.Groups.estimate(s.rows, maxPatients)
	work := service.Whole.seconds(s.rows, output)
	if !cond.Warm {
		work *= service.Cold.seconds(s.rows, output) / max(service.Warm.seconds(s.rows, output), 1e-9)
	}
	return work / max(max(service.Cores, 1)*c.hardware.Cores/float64(max(c.measured.Machine.Cores, 1)), 1)
}

// distribute returns the demands of the scan and of merging its output, when segments are spread evenly.
func (c cluster) distribute(s scanSize, service Service, cond Conditions, x *Outcome) (scan, merge demand) {
	e, h, m := c.deployment, c.hardware, c.measured
	nodes := min(float64(e.Nodes), s.segments)
	segments := math.Ceil(s.segments / nodes)
	if cond.Cold {
		segments = busiestHome(s.segments, float64(e.Nodes))
	}
	rows := s.rows * segments / s.segments
	tasks := math.Ceil(rows / taskRows)
	x.Tasks = int(tasks * nodes)

	// A task's segments are neighbours in the catalog, so it meets the patients of only some hospitals.
	hospitals := max(1, segments/tasks*nodes/float64(e.Months)/100)
	patients := maxPatients / float64(e.Hospitals) * hospitals
	output := service.Groups.estimate(rows/tasks, patients)
	sent := cmp.Or(service.Sent, service.Groups).estimate(rows/tasks, patients)
	cached := c.cachedFraction(cond, memoryForPages, rows*pageBytes*s.columns)
	work := cached*service.Warm.seconds(rows/tasks, output) + (1-cached)*service.Cold.seconds(rows/tasks, output)
	sending := sent * service.SendNS / 1e9 // in one thread of a task
	work += m.RequestMS/1000 + sending

	scan = c.readDemand(s, service, cond, segments/s.segments, x)
	scan.processors = tasks * max(work/min(h.Cores, math.Ceil(rows/workerRows)), sending/min(tasks, h.tasksPerNode()))

	received := sent * tasks * nodes
	x.cpuSeconds = tasks*work*s.segments/segments + received*cmp.Or(service.MergeNS, m.MergeNS)/1e9
	if h.SharedCores {
		scan.processors = max(scan.processors, tasks*work*s.segments/segments/h.Cores)
	}
	received /= min(float64(e.Nodes), math.Ceil(max(received, 1)/receiverRows), max(output, 1))
	merge.processors = received * cmp.Or(service.MergeNS, m.MergeNS) / 1e9 / min(h.Cores, 1+received/workerRows)
	merge.network = received*service.GroupLen/h.Net + 2*h.RoundTripMS/1000
	return scan, merge
}

// readDemand returns the time that a node needs to get its share of the bytes.
func (c cluster) readDemand(s scanSize, service Service, cond Conditions, share float64, x *Outcome) demand {
	bytes := s.columnBytes*service.Part + openedBytes*s.segments
	if !cond.Cold {
		missing := 1 - c.cachedFraction(cond, memoryForFiles, bytes*share)
		return demand{disks: missing * bytes * share / c.hardware.Disk}
	}

	each := c.readsOf(s, service)
	x.Requests, x.Fetched = each.requests*s.segments, each.bytes*s.segments
	x.Price = x.Requests / 1000 * c.store.GetPrice
	return c.coldDemand(s, each, math.Round(s.segments*share))
}

// cachedFraction returns how much of a node's bytes a repeated query finds in a part of the memory.
func (c cluster) cachedFraction(cond Conditions, memoryPart, bytes float64) float64 {
	if !cond.Warm {
		return 0
	}
	return min(1, memoryPart*float64(c.hardware.Memory)/max(bytes, 1))
}
