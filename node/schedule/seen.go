package schedule

import (
	"context"
	"crypto/sha256"
	"slices"
	"strings"
	"time"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/batch"
)

// Limits of a seenRows, whose record has 1 MiB.
const (
	maxSeenRows = 50_000
	maxSeenRuns = 1000 // the rows of earlier runs stay seen, but their links end
)

// digest stands for a row's key. With all rows seen, one new row in five billion is taken for an old one.
type digest [6]byte

func digestOf(key string) digest {
	sum := sha256.Sum256([]byte(key))
	return digest(sum[:len(digest{})])
}

// seenRows has a digest for each row that the latest run of a schedule with Spec.OncePer has found. A row that leaves
// the answer, as by an erasure, thus leaves the record too.
type seenRows struct {
	Query uint32    `json:"query"` // see Spec.queryChecksum
	Runs  []seenRun `json:"runs"`  // oldest first
}

// seenRun has the rows that one run was the first to find. Without an ID, no notice links to them.
type seenRun struct {
	ID      string    `json:"id,omitempty"`
	DueAt   time.Time `json:"due_at,omitzero"`
	Digests []byte    `json:"digests"` // one after the other; equal rows repeat theirs
}

func (r *seenRun) digests() (all []digest) {
	for bytes := range slices.Chunk(r.Digests, len(digest{})) {
		all = append(all, digest(bytes))
	}
	return all
}

// queryChecksum changes with anything that makes earlier keys meaningless.
func (s *Spec) queryChecksum() uint32 {
	return checksum(strings.Join([]string{s.SQL, s.Database, s.OncePer}, "\x00"))
}

func (s *seenRows) record(id string) catalog.Record {
	return catalog.Record{Kind: seenKind, Name: id, Body: encodeRecord(s)}
}

// storesSeen reports whether a catalog's format level has such records.
func storesSeen(snap *catalog.Snapshot) bool {
	kind, _ := catalog.KindNamed(seenKind)
	return snap.Level().Covers(kind.Level)
}

// loadSeen starts afresh if the record is damaged or of another query. It is better to tell twice than never.
func loadSeen(snap *catalog.Snapshot, d *definition) *seenRows {
	var seen seenRows
	stored, _ := snap.Records(seenKind).Get(d.ID)
	isTorn := func(r seenRun) bool { return len(r.Digests)%len(digest{}) != 0 }
	isSound := access.DecodeRecord(stored, &seen) == nil && !slices.ContainsFunc(seen.Runs, isTorn)
	if !isSound || seen.Query != d.Body.queryChecksum() {
		return &seenRows{Query: d.Body.queryChecksum()}
	}
	return &seen
}

// replace makes the rows that a run has found the seen ones, and returns how many of them are new.
func (s *seenRows) replace(run *Run, found []digest) (added int64) {
	unclaimed := map[digest]int{}
	for _, d := range found {
		unclaimed[d]++
	}
	claim := func(all []digest) (kept []byte) {
		for _, d := range all {
			if unclaimed[d] > 0 {
				unclaimed[d]--
				kept = append(kept, d[:]...)
			}
		}
		return kept
	}
	s.Runs = slices.DeleteFunc(s.Runs, func(r seenRun) bool { return r.ID != "" && r.ID == run.ID }) // see findNew
	for i := range s.Runs {
		s.Runs[i].Digests = claim(s.Runs[i].digests())
	}

	latest := seenRun{ID: run.ID, DueAt: run.DueAt, Digests: claim(found)}
	s.Runs = slices.DeleteFunc(append(s.Runs, latest), func(r seenRun) bool { return len(r.Digests) == 0 })
	if len(s.Runs) > maxSeenRuns {
		s.Runs[1] = seenRun{Digests: slices.Concat(s.Runs[0].Digests, s.Runs[1].Digests)}
		s.Runs = s.Runs[1:]
	}
	return int64(len(latest.Digests) / len(digest{}))
}

// keyColumn finds the column OncePer. Other types than these have several spellings, which depend on the reader.
func (s *Spec) keyColumn(fields []batch.Field) (int, error) {
	at := slices.IndexFunc(fields, func(f batch.Field) bool { return strings.EqualFold(f.Name, s.OncePer) })
	if at < 0 || !fields[at].Type.IsText() && !fields[at].Type.IsInteger() {
		return 0, errBadSpec("once_per must name a column of the query that has texts or whole numbers").
			WithHint("select a key such as CONCAT(_source, '/', result_id)")
	}
	return at, nil
}

// readKeys calls yield with the key of each row, until that fails. NULL counts as the empty text.
func (s *Spec) readKeys(ctx context.Context, res *planner.Result, yield func(key string) error) error {
	at, err := s.keyColumn(res.Fields)
	if err != nil {
		return err
	}
	for {
		b, err := res.Next(ctx)
		if b == nil || err != nil {
			return err
		}
		for i := range b.NumSelected() {
			row := i
			if b.Sel != nil {
				row = int(b.Sel[i])
			}
			if err := yield(string(b.Cols[at].Value(row).AppendText(nil))); err != nil {
				return err
			}
		}
	}
}

// findRows runs a query, and returns the digests of its rows and its result, which is closed.
func (s *Scheduler) findRows(ctx context.Context, spec *Spec, req *planner.Request) ([]digest, *planner.Result, error) {
	res, err := s.cfg.Engine.Query(ctx, req)
	if err != nil {
		return nil, nil, err
	}
	defer res.Close()

	var found []digest
	err = spec.readKeys(ctx, res, func(key string) error {
		if len(found) == maxSeenRows {
			return errBadSpec("an alert can remember %d rows, and this question has more; narrow it, for example to "+
				"the last 12 months", maxSeenRows)
		}
		found = append(found, digestOf(key))
		return nil
	})
	return found, res, err
}

// existingRows returns today's rows of a spec as seen ones.
func (s *Scheduler) existingRows(ctx context.Context, spec *Spec) (*seenRows, error) {
	found, _, err := s.findRows(ctx, spec, spec.request(&Run{DueAt: s.now()}))
	seen := &seenRows{Query: spec.queryChecksum()}
	seen.replace(&Run{}, found)
	return seen, err
}

// findNew runs the query, and records which of its rows are new in the write that makes their notice owed.
func (a *attempt) findNew(ctx context.Context) error {
	found, res, err := a.findRows(ctx, &a.def.Body, a.request())
	if err != nil {
		return err
	}
	a.keepWarnings(res)

	seen := loadSeen(a.cfg.Catalog.Snapshot(), &a.def)
	added := seen.replace(&a.run.Run, found)
	a.run.Rows, a.run.NewRows = int64(len(found)), &added
	a.run.Executed = added > 0 && len(a.def.Body.Notify) > 0

	// A write that seems to fail may commit. The run is then executed again, and its rows are new once more.
	err = a.save(ctx, func(p *progress) { p.also = []catalog.Record{seen.record(a.def.ID)} })
	a.run.Executed = a.run.Executed && err == nil
	return err
}
