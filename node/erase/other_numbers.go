package erase

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/ingest/roster"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// A request has the number on the patient's letter, which may have changed since. Only the rows that the erasure is
// about to remove show that, so it looks first. Rows under another number go only if the request says so: all rows of
// a number also move when somebody corrects a mix-up and does not declare it.

// otherNumbers is what the patients of a request have besides the requested numbers.
type otherNumbers struct {
	all      []erasure.OtherNumber
	versions []erasure.OtherNumber // of the requested FHIR references, which go with them
	patients []patientNumbers
	unknown  bool // the search has failed
}

// patientNumbers is the numbers of one patient who has several.
type patientNumbers struct {
	erased, spared []erasure.Number
	links          []erasure.Link
}

func numberOf(s erasure.Subject) erasure.Number {
	identifier := string(subject.Canonical([]byte(s.Identifier)))
	return erasure.Number{Identifier: identifier, Source: strings.TrimSpace(s.Source)}
}

// findOtherNumbers never fails for a table that cannot be read, since the requested numbers are erased in any case.
func (e *Eraser) findOtherNumbers(
	ctx context.Context, snap *catalog.Snapshot, subjects []erasure.Subject,
) (found otherNumbers, _ error) {
	lists := e.cfg.Writer.Lists(snap)
	twins := lists.Twins()
	var wanted []renumber.Patient
	starts := make([][]renumber.Patient, len(subjects))
	for i, s := range subjects {
		n := numberOf(s)
		codes := []string{n.Source}
		if s.Twins {
			codes = twins.With(n.Source)
		}
		for _, code := range codes {
			starts[i] = append(starts[i], renumber.Patient{Source: strings.TrimSpace(code), Identifier: n.Identifier})
		}
		wanted = append(wanted, starts[i]...)
	}

	merges, err := lists.FindMerges(ctx, wanted, func(t *schema.Table) bool { return isOriginal(lists, t) })
	if err != nil {
		e.cfg.Logger.Warn("an erasure could not search for its patients' other numbers", "error", err)
		return otherNumbers{unknown: true}, ctx.Err()
	}
	erased, err := e.erased.List(snap)
	if err != nil {
		return found, err
	}

	goes := map[erasure.Number]bool{}
	for _, p := range wanted {
		goes[erasure.Number{Identifier: p.Identifier, Source: p.Source}] = true
	}
	for i, s := range subjects {
		var one patientNumbers
		var others []erasure.Number
		for _, start := range starts[i] {
			numbers, links := merges.Of(start)
			one.links = append(one.links, links...)
			for _, p := range numbers {
				n := erasure.Number{Identifier: p.Identifier, Source: cmp.Or(p.Source, start.Source)}
				if goes[n] || merges.IsSpelling(p, start) || wasErased(erased, n) {
					one.erased = append(one.erased, n)
				} else if merges.IsVersion(p, start) {
					version := erasure.OtherNumber{Position: i + 1, Number: n, Erased: true}
					found.versions = append(found.versions, version)
				} else if !slices.Contains(others, n) {
					others = append(others, n)
				}
			}
		}
		for _, n := range others {
			found.all = append(found.all, erasure.OtherNumber{Position: i + 1, Number: n, Erased: s.OtherNumbers})
		}
		one.spared = others
		if len(others)+len(one.links) > 0 {
			found.patients = append(found.patients, one)
		}
	}
	found.settle()
	return found, nil
}

// isOriginal leaves out copies, whose numbers are their makers' own and say nothing about the hospitals' patients.
func isOriginal(lists roster.Lists, t *schema.Table) bool {
	hasOwnRows := !t.IsCopy() || t.IsProtectedOriginal() || protection.HasDeliveries(lists.Snap, lists.Policy, t)
	return t.Subject.Hashes == "" && !catalog.IsComputed(t) && !t.IsAttached() && hasOwnRows
}

func wasErased(list *erasure.List, n erasure.Number) bool {
	return slices.ContainsFunc(list.Find([]byte(n.Identifier), false), func(e *erasure.Entry) bool {
		return e.ResultOf == 0 && (e.Source == n.Source || e.Source == "" && !e.Confined && !e.Widened)
	})
}

// settle counts a number as erased for all subjects that have it, if any of them asks for that.
func (o *otherNumbers) settle() {
	goes := map[erasure.Number]bool{}
	for _, other := range o.all {
		goes[other.Number] = goes[other.Number] || other.Erased
	}
	for i, other := range o.all {
		o.all[i].Erased = goes[other.Number]
	}
	for i, p := range o.patients {
		o.patients[i].spared = slices.DeleteFunc(slices.Clone(p.spared), func(n erasure.Number) bool { return goes[n] })
		for _, n := range p.spared {
			if goes[n] {
				o.patients[i].erased = append(o.patients[i].erased, n)
			}
		}
	}
}

// addTo extends a request by the numbers that go, and by links to those that stay.
func (o otherNumbers) addTo(req *erasure.Request, j *erasure.Job) {
	req.AddOtherNumbers(slices.Concat(o.all, o.versions))
	for _, p := range o.patients {
		req.Link(p.erased, p.spared, p.links)
	}

	counted := map[erasure.Number]bool{}
	for _, other := range o.all {
		switch {
		case counted[other.Number]:
		case other.Erased:
			j.OthersErased++
		default:
			j.OthersRemain++
		}
		counted[other.Number] = true
	}
	j.OthersUnknown = o.unknown
}

// tablesWith names the tables that have rows of some listed people, other than superseded versions.
func (e *Eraser) tablesWith(ctx context.Context, snap *catalog.Snapshot, list *erasure.List) ([]string, error) {
	names := []string{}
	for _, t := range erasure.Tables(snap) {
		f, err := e.newSurvey(list).look(ctx, snap, t)
		if err != nil {
			return nil, err
		}
		if f.counts.Rows > 0 || f.counts.Held > 0 {
			names = append(names, f.counts.Name)
		}
	}
	return names, nil
}

// locateSpared stores which tables have rows under the numbers that some jobs spare. It follows the clearing, which
// takes the erased patients' earlier versions from those numbers.
func (c *clearing) locateSpared(ctx context.Context, jobs []*erasure.Job) error {
	for _, j := range jobs {
		snap := c.cfg.Catalog.Snapshot()
		spared, forget, err := erasure.SparedBy(snap, j.Number)
		if err != nil {
			return err
		}
		if spared == nil {
			continue
		}
		names, err := c.tablesWith(ctx, snap, spared)
		if err != nil {
			return err
		}
		locate := func(j *erasure.Job) { j.OthersIn, j.OthersLocated = names, true }
		if err := c.update(ctx, j, locate, forget...); err != nil {
			return err
		}
	}
	return nil
}
