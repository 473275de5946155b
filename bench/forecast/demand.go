package forecast

import (
	"math"

	"github.com/assaydb/assay/planner/scatter"
)

// workerRows is of how many rows one worker of a share takes care.
const workerRows = 1 << 19

// people is how many patients there are at most: groups of them do not grow with the rows beyond it.
const people = 500e6

// scan is what reading a share's segments wants.
func (s *staging) scan(r *race, a *attempt, n *host) ([]demand, rowsLeft) {
	rows := float64(r.share.Rows)
	if s.k != s.main { // a small table
		return []demand{{n.cpu, (s.measured.RequestMS + 0.1) / 1000, 1}}, rowsLeft{rows: rows, bytes: rows * 16}
	}
	files, pages := s.remembered()
	out := s.given(r, rows)
	cost := pages*s.service.Warm.of(rows, out.rows) + (1-pages)*s.service.Cold.of(rows, out.rows) + s.measured.RequestMS/1000
	cost += out.rows * s.service.SendNS / 1e9
	cost *= n.slow * s.varied(s.measured.Scattering, "work", s.number, s.k, r.number, a.node)
	workers := min(s.hardware.Cores, math.Ceil(rows/workerRows))
	wants := []demand{{n.cpu, cost, workers}}
	if read := rows * s.read * (1 - files); read > 0 && !s.cond.Diskless {
		wants = append(wants, demand{n.disk, read * n.slow, s.hardware.Disk})
	}
	return append(wants, s.fetch(r, a, n)...), out
}

// fetch is what a node lacks of a share: whole files come from other nodes, or from the object store.
func (s *staging) fetch(r *race, a *attempt, n *host) []demand {
	lacks := 1.0
	if !s.cond.Diskless {
		if a.node == r.share.Node {
			return nil
		}
		lacks = 1 - s.real.Locality(r.share, a.node)
	} else if s.cond.Again {
		files, _ := s.remembered()
		lacks = 1 - files
	}
	bytes := lacks * float64(r.share.Bytes)
	if bytes <= 0 {
		return nil
	}
	s.tally.fetched += bytes
	most := s.hardware.Net
	if s.cond.Diskless {
		gets := math.Ceil(bytes / s.store.PartBytes)
		s.tally.gets += gets
		// Parts come side by side, 16 at once for each core; each waits for its first byte, and the prefixes bound all nodes together.
		wait := s.store.FirstByteMS / 1000 * s.varied(s.store.Spread, "store", s.number, r.number, a.node)
		most = min(most, 16*s.hardware.Cores*s.store.PartBytes/wait, s.store.PerPrefix*float64(max(s.store.Prefixes, 1))*s.store.PartBytes/float64(len(s.nodes)))
	}
	return []demand{{n.in, bytes, most}}
}

// given is the rows that come of a share's. Groups of people are bounded by how many go to a hospital.
func (s *staging) given(r *race, rows float64) rowsLeft {
	hospitals := max(1, float64(r.share.Segments*s.estate.Nodes)/float64(s.estate.Months)/100)
	n := s.service.Groups.of(rows, people/float64(s.estate.Hospitals)*hospitals)
	return rowsLeft{rows: n, bytes: n * s.service.GroupLen}
}

// remembered is which part of what a query reads is in the nodes' memory when it was asked before: of files, and of decoded pages.
func (s *staging) remembered() (files, pages float64) {
	if !s.cond.Again {
		return 0, 0
	}
	_, scan := scanOf(s.plan)
	rows := float64(s.catalog.Snapshot().Totals(scan.Table.ID).Rows) * s.part / float64(len(s.nodes))
	files = min(1, memoryForFiles*float64(s.hardware.Memory)/max(rows*s.read, 1))
	pages = min(1, memoryForPages*float64(s.hardware.Memory)/max(rows*pageBytes*float64(len(scan.Columns)), 1))
	return files, pages
}

// receive is what finishing a part of an exchange wants: its rows come from all pieces in which they lie, one after the other.
func (s *staging) receive(r *race, n *host) ([]demand, rowsLeft) {
	from := s.kept[s.over.Reads(s.k)[0]]
	part := 1.0
	if from.bytes > 0 {
		part = float64(r.share.Bytes) / from.bytes
	}
	rows, away, asked := from.rows*part, 1-1/float64(len(s.nodes)), from.requests(len(s.nodes))
	cpu := rows*s.mergeNS()/1e9 + asked*s.measured.RequestMS/1000
	wants := []demand{{n.cpu, cpu * n.slow, max(1, min(s.hardware.Cores, math.Ceil(rows/workerRows)))}}
	if bytes := from.bytes * part * away; bytes > 0 {
		// Each request costs a round trip before its bytes flow.
		most := bytes / (asked*s.hardware.RoundTripMS/1000 + bytes/s.hardware.Net)
		wants = append(wants, demand{n.in, bytes, most})
	}
	answer := min(rows, float64(s.service.Answer))
	return wants, rowsLeft{rows: answer, bytes: answer * 32}
}

// requests is how many one receiver makes for the rows of all pieces: small ones came together where the query is from, of the others a node gives so many at
// a time.
func (l *rowsLeft) requests(nodes int) float64 {
	if l.rows <= float64(l.pieces)*scatter.MaxInlineRows {
		return 1
	}
	each := math.Ceil(float64(l.pieces) / float64(nodes) / scatter.MaxBuffersPerFetch)
	return min(float64(l.pieces), each*float64(nodes))
}

// keeps reports whether the stage's rows stay where they were made.
func (s *staging) keeps() bool { return s.over.Buffered(s.k) }
