package forecast

import (
	"math"

	"github.com/assaydb/assay/planner/scatter"
)

// workerRows is the number of rows per worker of a task.
const workerRows = 1 << 19

// maxPatients caps the number of groups in per-patient aggregates.
const maxPatients = 500e6

// scan returns the demands and output of a scan task.
func (s *stageRun) scan(r *taskRun, a *attempt, n *host) ([]demand, outputSize) {
	rows := float64(r.task.Rows)
	if s.k != s.main { // a small table
		return []demand{{n.cpu, (s.measured.RequestMS + 0.1) / 1000, 1}}, outputSize{rows: rows, bytes: rows * 16}
	}

	files, pages := s.cacheHitRates()
	out := s.scanOutput(r, rows)
	cost := pages*s.service.Warm.seconds(rows, out.rows) + (1-pages)*s.service.Cold.seconds(rows, out.rows) +
		s.measured.RequestMS/1000
	cost += out.rows * s.service.SendNS / 1e9
	cost *= n.slow * s.logNormal(s.measured.Jitter, "work", s.number, s.k, r.number, a.node)
	workers := min(s.hardware.Cores, math.Ceil(rows/workerRows))
	demands := []demand{{n.cpu, cost, workers}}
	if read := rows * s.read * (1 - files); read > 0 && !s.cond.Diskless {
		demands = append(demands, demand{n.disk, read * n.slow, s.hardware.Disk})
	}
	return append(demands, s.fetch(r, a, n)...), out
}

// fetch returns the demand of downloading a task's missing segments, whole, from peers or the object store.
func (s *stageRun) fetch(r *taskRun, a *attempt, n *host) []demand {
	missing := 1.0
	if !s.cond.Diskless {
		if a.node == r.task.Node {
			return nil
		}
		missing = 1 - s.sched.Locality(r.task, a.node)
	} else if s.cond.Warm {
		files, _ := s.cacheHitRates()
		missing = 1 - files
	}

	bytes := missing * float64(r.task.Bytes)
	if bytes <= 0 {
		return nil
	}

	s.counters.fetched += bytes
	limit := s.hardware.Net
	if s.cond.Diskless {
		gets := math.Ceil(bytes / s.store.PartBytes)
		s.counters.gets += gets
		// Each core fetches 16 parts at once, each paying first-byte latency. All nodes share the per-prefix rate
		// limit.
		wait := s.store.FirstByteMS / 1000 * s.logNormal(s.store.Spread, "store", s.number, r.number, a.node)
		limit = min(limit, 16*s.hardware.Cores*s.store.PartBytes/wait,
			s.store.PerPrefix*float64(max(s.store.Prefixes, 1))*s.store.PartBytes/float64(len(s.nodes)))
	}
	return []demand{{n.in, bytes, limit}}
}

// scanOutput estimates a task's output. Patient groups are capped by the patients per hospital.
func (s *stageRun) scanOutput(r *taskRun, rows float64) outputSize {
	hospitals := max(1, float64(r.task.Segments*s.deployment.Nodes)/float64(s.deployment.Months)/100)
	n := s.service.Groups.estimate(rows, maxPatients/float64(s.deployment.Hospitals)*hospitals)
	return outputSize{rows: n, bytes: n * s.service.GroupLen}
}

// cacheHitRates returns the fractions of files and decoded pages that a repeated query finds in memory.
func (s *stageRun) cacheHitRates() (files, pages float64) {
	if !s.cond.Warm {
		return 0, 0
	}
	_, scan := scanOf(s.plan)
	rows := float64(s.catalog.Snapshot().Totals(scan.Table.ID).Rows) * s.part / float64(len(s.nodes))
	files = min(1, memoryForFiles*float64(s.hardware.Memory)/max(rows*s.read, 1))
	pages = min(1, memoryForPages*float64(s.hardware.Memory)/max(rows*pageBytes*float64(len(scan.Columns)), 1))
	return files, pages
}

// receive returns the demands and output of a task that reads one shuffle partition from each buffer in turn.
func (s *stageRun) receive(r *taskRun, n *host) ([]demand, outputSize) {
	from := s.outputs[s.sim.Reads(s.k)[0]]
	part := 1.0
	if from.bytes > 0 {
		part = float64(r.task.Bytes) / from.bytes
	}

	rows, away, asked := from.rows*part, 1-1/float64(len(s.nodes)), from.requests(len(s.nodes))
	cpu := rows*s.mergeNS()/1e9 + asked*s.measured.RequestMS/1000
	demands := []demand{{n.cpu, cpu * n.slow, max(1, min(s.hardware.Cores, math.Ceil(rows/workerRows)))}}
	if bytes := from.bytes * part * away; bytes > 0 {
		// Each request costs a round trip before its bytes flow.
		limit := bytes / (asked*s.hardware.RoundTripMS/1000 + bytes/s.hardware.Net)
		demands = append(demands, demand{n.in, bytes, limit})
	}
	answer := min(rows, float64(s.service.ResultRows))
	return demands, outputSize{rows: answer, bytes: answer * 32}
}

// requests returns the number of fetches per receiver. Small outputs are merged on the coordinator; the rest are
// fetched in batches per node.
func (l *outputSize) requests(nodes int) float64 {
	if l.rows <= float64(l.buffers)*scatter.MaxInlineRows {
		return 1
	}
	each := math.Ceil(float64(l.buffers) / float64(nodes) / scatter.MaxBuffersPerFetch)
	return min(float64(l.buffers), each*float64(nodes))
}

// buffered reports whether the output stays on the nodes that produced it.
func (s *stageRun) buffered() bool { return s.sim.Buffered(s.k) }
