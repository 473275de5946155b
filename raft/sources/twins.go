package sources

import (
	"maps"
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// Twins are codes that differ only in case or blanks, such as H1 and "h 1". They count as one hospital for its
// patients' wishes, unless an administrator has declared them distinct. A value holds all known codes, and is
// immutable. The zero value knows none.
type Twins struct {
	groups   map[string][]string // the known codes by subject.FoldSource, sorted
	distinct map[[2]string]bool  // in both orders
}

// NewTwins takes the codes that have delivered, and the list of hospitals.
func NewTwins(delivered []string, listed []Source) *Twins {
	t := &Twins{groups: map[string][]string{}, distinct: map[[2]string]bool{}}
	codes := slices.Clone(delivered)
	for _, s := range listed {
		codes = append(codes, s.Code)
		for _, other := range s.DistinctFrom {
			t.distinct[[2]string{s.Code, other}] = true
			t.distinct[[2]string{other, s.Code}] = true
		}
	}

	return t.knowing(codes)
}

// knowing returns a copy that knows some more codes.
func (t *Twins) knowing(codes []string) *Twins {
	next := &Twins{groups: maps.Clone(t.groups), distinct: t.distinct}
	for _, code := range codes {
		key := subject.FoldSource(code)
		if at, known := slices.BinarySearch(next.groups[key], code); !known && key != "" {
			next.groups[key] = slices.Insert(slices.Clip(next.groups[key]), at, code) // t keeps its own slice
		}
	}
	return next
}

// Are reports whether two codes, known or not, are twins.
func (t *Twins) Are(a, b string) bool {
	isDistinct := t.distinct[[2]string{strings.TrimSpace(a), strings.TrimSpace(b)}]
	return a != b && !isDistinct && t.groups != nil && subject.FoldSource(a) == subject.FoldSource(b)
}

// Of returns the known twins of a code.
func (t *Twins) Of(code string) (twins []string) {
	for _, other := range t.groups[subject.FoldSource(code)] {
		if t.Are(code, other) {
			twins = append(twins, other)
		}
	}
	return twins
}

// With returns some codes, followed by their known twins.
func (t *Twins) With(codes ...string) []string {
	all := slices.Clone(codes)
	for _, code := range codes {
		all = append(all, t.Of(code)...)
	}
	return all
}

// Pairs returns each pair of known twins once, in order.
func (t *Twins) Pairs() (pairs [][2]string) {
	for _, group := range t.groups {
		for i, code := range group {
			for _, other := range group[i+1:] {
				if t.Are(code, other) {
					pairs = append(pairs, [2]string{code, other})
				}
			}
		}
	}
	slices.SortFunc(pairs, func(a, b [2]string) int { return slices.Compare(a[:], b[:]) })
	return pairs
}

// Representatives maps the codes that have twins to one code of their group. All are without surrounding blanks.
func (t *Twins) Representatives() map[string]string {
	chosen := map[string]string{}
	for _, pair := range t.Pairs() {
		first := strings.TrimSpace(t.groups[subject.FoldSource(pair[0])][0])
		chosen[strings.TrimSpace(pair[0])] = first
		chosen[strings.TrimSpace(pair[1])] = first
	}
	return chosen
}

// CheckNew refuses a code that is not in use, if a twin of it is. A code is in use while it is listed or has a live or
// held delivery, so reverting a mistyped first file frees the right code. The codes in reserved also count as twins in
// use.
func (t *Twins) CheckNew(snap *catalog.Snapshot, code string, reserved ...string) error {
	twins := t.Of(code)
	for _, other := range reserved {
		if other != "" && t.Are(code, other) {
			twins = append(twins, other)
		}
	}
	if len(twins) == 0 || isInUse(snap, code) {
		return nil
	}

	for _, known := range twins {
		if !slices.Contains(reserved, known) && !isInUse(snap, known) {
			continue
		}
		e := errs.New(errs.Conflict, "twin-source", "source %.80q differs only in case or blanks from the known "+
			"source %.80q", code, known)
		if strings.TrimSpace(code) == strings.TrimSpace(known) { // their patients would have the same keys
			return e.WithHint("use %q", known)
		}
		return e.WithHint("use %q; if it is another hospital, an administrator can run: assay source add %q "+
			"--distinct-from %[1]q", known, code)
	}
	return nil
}

func isInUse(snap *catalog.Snapshot, code string) bool {
	isHeld := func(t *schema.Table) bool {
		for slot := range snap.WaitingSlots(t.ID) {
			if slot.Source == code {
				return true
			}
		}
		return false
	}
	return IsListed(snap, code) || slices.ContainsFunc(snap.Tables(), func(t *schema.Table) bool {
		return len(snap.LiveDeliveries(t.ID, code)) > 0 || isHeld(t)
	})
}

// CheckTwins refuses entries that would add a twin to the list, and lets only an administrator change which codes are
// distinct.
func CheckTwins(snap *catalog.Snapshot, rights *access.Rights, entries []Source) error {
	for _, s := range entries {
		old, _, _ := Get(snap, s.Code) // a damaged entry declares nothing
		if !slices.Equal(old.DistinctFrom, s.DistinctFrom) {
			if err := rights.Can(access.Administer); err != nil {
				return err
			}
		}
	}

	twins := TwinsIn(snap)
	maps.Copy(twins.distinct, NewTwins(nil, entries).distinct)
	earlier := map[string][]string{}
	for _, s := range entries {
		key := subject.FoldSource(s.Code)
		if err := twins.CheckNew(snap, s.Code, earlier[key]...); err != nil {
			return err
		}
		earlier[key] = append(earlier[key], s.Code)
	}
	return nil
}
