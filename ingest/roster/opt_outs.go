package roster

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/assaydb/assay/ingest/renumber"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/fhir"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// OptOuts reads the platform's opt-out list once for each of its versions. The zero value is ready for concurrent use.
type OptOuts struct {
	mu         sync.Mutex // not held while the list is read, since a store may hang
	version    [3]uint64  // the epoch, the list's ID and the version of its rows
	entries    []entry
	references []entry           // those of them that are FHIR references
	sets       map[string]string // by forms
	twins      *sources.Twins    // under whose codes entries are repeated

	earlier earlierNumbers

	spellings []entry // otherSpellings of the references
	spelledAt *catalog.Snapshot
}

// forms says how a table holds its people.
type forms struct {
	secrets map[string]string // by the labels under which it has copied them
	sources []string          // in whose keys an entry without a source may be found
	numbers bool              // its identifiers may have been in a numeric column
}

// Set returns the list as the bytes of a subject.Set, in each form in which a table may hold its people.
// at is the catalog index that is read, or 0.
func (o *OptOuts) Set(ctx context.Context, l Lists, t *schema.Table, at uint64) (string, error) {
	listed, err := o.Listed(ctx, l, t, at)
	return listed.Set, err
}

// Listed is Set together with the entries from which the set was made.
func (o *OptOuts) Listed(ctx context.Context, l Lists, t *schema.Table, at uint64) (Listed, error) {
	list, ok := l.Snap.OptOutList()
	if !ok {
		return Listed{}, errs.New(errs.Conflict, "opt-out-list", "the opt-out list is missing")
	}
	version, twins := [3]uint64{l.Snap.Epoch(), uint64(list.ID), l.Snap.RowsVersion(list.ID)}, l.Twins()

	o.mu.Lock()
	entries, references, sets := o.entries, o.references, o.sets
	current := o.version == version && o.twins == twins
	o.mu.Unlock()
	if !current {
		use, _ := l.useOf(list)
		var err error
		if entries, err = l.entriesWithTwins(ctx, list, use); err != nil {
			return Listed{}, fmt.Errorf("read the opt-out list: %w", err)
		}
		references = slices.DeleteFunc(slices.Clone(entries), func(e entry) bool { return !isReference(e) })
		sets = map[string]string{}
		o.mu.Lock()
		o.version, o.twins = version, twins
		o.entries, o.references, o.sets = entries, references, sets
		o.mu.Unlock()
	}

	earlier, err := o.earlier.in(ctx, l, entries, t, at)
	if err != nil {
		return Listed{}, err
	}
	earlier = slices.Concat(earlier, o.respelled(l, references))
	f := formsOf(l.Snap, l.Policy, t)
	key := fmt.Sprintf("%q %q %t %d", f.secrets, f.sources, f.numbers, hashOf(earlier))

	o.mu.Lock()
	set, built := sets[key]
	o.mu.Unlock()
	if !built {
		set = string(f.set(slices.Concat(entries, earlier)))
		o.mu.Lock()
		sets[key] = set
		o.mu.Unlock()
	}
	return Listed{Set: set, entries: [2][]entry{entries, earlier}, forms: f}, nil
}

// respelled returns otherSpellings. Any commit may record a server, so it keeps them for one snapshot.
func (o *OptOuts) respelled(l Lists, references []entry) []entry {
	if len(references) == 0 {
		return nil
	}
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.spelledAt != l.Snap {
		servers, _ := fhir.ServersIn(l.Snap) // a damaged record stops its source's loads, but must not stop all queries
		o.spellings, o.spelledAt = otherSpellings(servers, references), l.Snap
	}
	return o.spellings
}

// entriesWithTwins reads a list that hides people, and repeats each entry under the twins of its source.
func (l Lists) entriesWithTwins(ctx context.Context, list *schema.Table, use protection.ListUse) ([]entry, error) {
	var entries []entry
	twins := l.Twins()
	err := l.Read.each(ctx, l.Snap, list, use, func(e entry, _ catalog.Slot) {
		for _, code := range twins.With(e.Source) {
			entries = append(entries, entry{Source: strings.TrimSpace(code), Identifier: e.Identifier})
		}
	})
	return entries, err
}

// listedIn returns a test for the patients of a table whom some entries hide.
func listedIn(t *schema.Table, entries []entry) func(renumber.Patient) bool {
	set := forms{numbers: t.LostZeros()}.set(entries)
	return func(p renumber.Patient) bool {
		if !t.Subject.PerSource {
			p.Source = ""
		}
		return set.Has([]byte(p.Source), []byte(p.Identifier))
	}
}

func formsOf(snap *catalog.Snapshot, policy *access.Policy, t *schema.Table) forms {
	labels, carries := t.Subject.HashLabels(), t.Column(schema.CarriedSubject) >= 0
	hasOthers := t.OnlyCarries() && len(labels) > 1 // its original had only pseudonyms
	if len(t.CarriedPatients()) > 0 {
		labels = append(labels, subject.CarriedLabel)
	}

	f := forms{secrets: map[string]string{}, numbers: t.LostZeros()}
	for _, label := range labels {
		f.secrets[label] = policy.HashKey(label)
	}
	if len(labels) == 0 && !t.FromProtected {
		return f
	}

	// Nothing is carried for the second patient of a pair, or in a copy from before the protection.
	needsKeys := t.Subject.Hashes != "" && (!carries || hasOthers || len(t.PatientColumns()) > 1)
	for _, original := range snap.Tables() {
		f.numbers = f.numbers || original.Protected && original.LostZeros()
		if original.Subject.PerSource && needsKeys {
			for source := range snap.Sources(original.ID) {
				f.sources = append(f.sources, source)
			}
		}
	}
	f.sources = slices.Compact(slices.Sorted(slices.Values(f.sources)))
	return f
}

func (f forms) set(entries []entry) subject.Set {
	var b subject.SetBuilder
	for _, e := range entries {
		f.add(&b, e)
		if number := plainNumber(e.Identifier); f.numbers && number != e.Identifier {
			f.add(&b, entry{Source: e.Source, Identifier: number})
		}
	}
	return b.Set()
}

func (f forms) add(b *subject.SetBuilder, e entry) {
	codes := f.sources
	if e.Source != "" {
		codes = []string{e.Source}
	}

	b.Add(e.Source, e.Identifier)
	for label, secret := range f.secrets {
		b.Add(e.Source, subject.Under(label, secret, e.Identifier))
		if label == subject.CarriedLabel {
			continue
		}
		for _, source := range codes {
			b.Add("", subject.Under(label, secret, subject.Key(source, e.Identifier)))
		}
	}
}
