package roster

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/protection"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/subject"
)

// OptOuts reads the platform's opt-out list once for each of its versions. The zero value is ready for concurrent use.
type OptOuts struct {
	mu      sync.Mutex // not held while the list is read, since a store may hang
	version [3]uint64  // the epoch, the list's ID and the version of its rows
	entries []entry
	sets    map[string]string // by forms
}

// forms says how a table holds its people.
type forms struct {
	secrets map[string]string // by the labels under which it has copied them
	sources []string          // in whose keys an entry without a source may be found
	numbers bool              // its identifiers may have been in a numeric column
}

// Set returns the list as the bytes of a subject.Set, in each form in which a table may hold its people.
func (o *OptOuts) Set(
	ctx context.Context, read Reader, snap *catalog.Snapshot, policy *access.Policy, t *schema.Table,
) (string, error) {
	list, ok := snap.OptOutList()
	if !ok {
		return "", errs.New(errs.Conflict, "opt-out-list", "the opt-out list is missing")
	}
	version, f := [3]uint64{snap.Epoch(), uint64(list.ID), snap.RowsVersion(list.ID)}, formsOf(snap, policy, t)
	key := fmt.Sprintf("%q %q %t", f.secrets, f.sources, f.numbers)

	o.mu.Lock()
	set, built := o.sets[key]
	entries, current := o.entries, o.version == version
	o.mu.Unlock()
	if current && built {
		return set, nil
	}

	if !current {
		entries = nil
		use, _ := protection.UseOf(snap, policy, list)
		err := read.each(ctx, snap, list, use, func(e entry, _ catalog.Slot) { entries = append(entries, e) })
		if err != nil {
			return "", fmt.Errorf("read the opt-out list: %w", err)
		}
	}
	set = string(f.set(entries))

	o.mu.Lock()
	defer o.mu.Unlock()
	if o.version != version {
		o.version, o.entries, o.sets = version, entries, map[string]string{}
	}
	o.sets[key] = set
	return set, nil
}

func formsOf(snap *catalog.Snapshot, policy *access.Policy, t *schema.Table) forms {
	labels, carries := t.Subject.HashLabels(), t.Column(schema.CarriedSubject) >= 0
	if carries {
		labels = append(labels, subject.CarriedLabel)
	}

	f := forms{secrets: map[string]string{}, numbers: t.LostZeros()}
	for _, label := range labels {
		f.secrets[label] = policy.HashKey(label)
	}
	if len(labels) == 0 && !t.FromProtected {
		return f
	}

	for _, original := range snap.Tables() {
		f.numbers = f.numbers || original.Protected && original.LostZeros()
		if original.Subject.PerSource && len(labels) > 0 && !carries { // a copy from before the protection
			for slot := range snap.SlotsChanged(original.ID, 0) {
				f.sources = append(f.sources, slot.Source)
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
		if number := plainNumber(e.identifier); f.numbers && number != e.identifier {
			f.add(&b, entry{e.source, number})
		}
	}
	return b.Set()
}

func (f forms) add(b *subject.SetBuilder, e entry) {
	sources := f.sources
	if e.source != "" {
		sources = []string{e.source}
	}

	b.Add(e.source, e.identifier)
	for label, secret := range f.secrets {
		b.Add(e.source, subject.Under(label, secret, e.identifier))
		if label == subject.CarriedLabel {
			continue
		}
		for _, source := range sources {
			b.Add("", subject.Under(label, secret, subject.Key(source, e.identifier)))
		}
	}
}
