package inbox

import (
	"slices"

	"github.com/assaydb/assay/storage/calendar"
)

// slot is the source and the canonical period in an object's key.
type slot struct{ source, period string }

func (w *Watch) slotOf(key string) slot {
	named, _ := w.spec.pattern.Match(matchKey(key))
	return slot{named.Source, calendar.Canonical(named.Period)}
}

// hasRival reports whether another object has been loaded into the slot of a key. The two may be parts of one month, so
// neither may replace the other unasked. The records count, since a loaded object may have been deleted.
func (w *Watch) hasRival(key string) bool {
	if w.loaded == nil {
		w.loaded = map[slot][]string{}
		for _, o := range w.progress.all() {
			if o.State == Loaded {
				w.noteLoaded(o.Key)
			}
		}
	}
	return slices.ContainsFunc(w.loaded[w.slotOf(key)], func(other string) bool { return other != key })
}

func (w *Watch) noteLoaded(key string) {
	if w.loaded != nil {
		slot := w.slotOf(key)
		w.loaded[slot] = append(w.loaded[slot], key)
	}
}
