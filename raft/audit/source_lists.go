package audit

import (
	"maps"
	"slices"
	"strings"
)

// The names of 2,000 hospitals take 16 KB, or thirty times the rest of an entry. So within a span of a chain, only the
// first entry with a long list of sources spells it out, and later ones give its hash:
//
//	entries/n1/…0007     "reads":[{"table":"labs","sources":["H0001",…],"source_list":"5e…"}]
//	entries/n1/…0008+    "reads":[{"table":"labs","source_list":"5e…"}]
//
// A span is a record and those after it whose names end in continuesSpan. The sealer never divides one. Each sealed
// file therefore explains itself, the hash chain covers the lists, and no list has to be collected as garbage.

const (
	continuesSpan = "+"

	minSharedSources = 16 // a shorter list is hardly longer than its hash

	// A span ends once its entries without lists fill a file, or all of them fill maxSpanFiles. A file thus stays below
	// maxFileBytes, and has room for about 400 different lists of 2,000 hospitals.
	maxSpanFiles = 8

	maxRecentLists = 8
)

// span is what the writer remembers of the span at the head of its chain. A restart begins a new one.
type span struct {
	lists             map[string]bool // the hashes of those spelled out; empty while no span is open
	bytes, plainBytes int64           // of all lines, and of those that spell out no list
	headHash          string

	recent []hashedList // the latest first
}

// hashedList spares the writer from encoding a list again to find its hash.
type hashedList struct {
	sources []string
	hash    string
}

func listHash(sources []string) string { return hashOf(marshal(sources))[:32] }

// resumedAt returns a copy of the span if the chain still ends with it, and otherwise a new one.
func (s *span) resumedAt(head position) span {
	if s.headHash != head.Hash {
		return span{}
	}
	resumed := *s
	resumed.lists = maps.Clone(s.lists)
	return resumed
}

func (s *span) isOpen() bool { return len(s.lists) > 0 }

// share returns the reads as they are stored, and whether they spell out a new list.
func (s *span) share(reads []Read) (stored []Read, hasNewList bool) {
	stored = slices.Clone(reads)
	for i := range stored {
		r := &stored[i]
		if len(r.Sources) < minSharedSources {
			continue
		}

		r.SourceList = s.hashOfList(r.Sources)
		if s.lists[r.SourceList] {
			r.Sources = nil
			continue
		}
		if s.lists == nil {
			s.lists = map[string]bool{}
		}
		s.lists[r.SourceList] = true
		hasNewList = true
	}
	return stored, hasNewList
}

func (s *span) hashOfList(sources []string) string {
	for _, known := range s.recent {
		if slices.Equal(known.sources, sources) {
			return known.hash
		}
	}
	list := hashedList{sources, listHash(sources)}
	s.recent = slices.Concat([]hashedList{list}, s.recent[:min(len(s.recent), maxRecentLists-1)])
	return list.hash
}

func (s *span) countLine(line string, hasNewList bool) {
	s.bytes += int64(len(line))
	if !hasNewList {
		s.plainBytes += int64(len(line))
	}
}

// endRecord closes the span if it is full, or has no list to share.
func (s *span) endRecord(fileBytes int64) {
	isFull := s.plainBytes >= fileBytes || s.bytes >= maxSpanFiles*fileBytes
	if isFull || !s.isOpen() {
		*s = span{}
	}
}

// storedSpan is the records of one span in the catalog.
type storedSpan struct{ names, bodies []string }

func (s storedSpan) lines() string { return strings.Join(s.bodies, "") }

// spans yields the spans that are not sealed, oldest first.
func (c chain) spans(yield func(storedSpan) bool) {
	var s storedSpan
	for name, body := range c.records.Prefix(c.entryPrefix()) {
		if len(s.names) > 0 && !strings.HasSuffix(name, continuesSpan) {
			if !yield(s) {
				return
			}
			s = storedSpan{}
		}
		s.names = append(s.names, name)
		s.bodies = append(s.bodies, body)
	}
	if len(s.names) > 0 {
		yield(s)
	}
}

// decodedLine is an entry whose place in its chain has yet to be checked.
type decodedLine struct {
	Entry
	intact bool // it matches its own hash
}

// decodeSpans decodes lines, and fills in the shared lists that they spell out.
func decodeSpans(lines string) []decodedLine {
	var decoded []decodedLine
	lists := map[string][]string{}
	for line := range strings.Lines(lines) {
		var d decodedLine
		d.Entry, d.intact = decode(line)
		for i := range d.Reads {
			r := &d.Reads[i]
			if r.SourceList == "" {
				continue
			}
			if len(r.Sources) > 0 { // the chain is checked backwards, so this line cannot be trusted yet
				lists[listHash(r.Sources)] = r.Sources
			}
			r.Sources = lists[r.SourceList]
		}
		if !d.intact {
			decoded = decoded[:0] // no reader gets past this line
		}
		decoded = append(decoded, d)
	}
	return decoded
}

func (r Read) lacksSources() bool { return r.SourceList != "" && len(r.Sources) == 0 }

// heldEntries holds entries back, newest first, until a reader finds their lists in an earlier file. That happens if a
// cluster has gone back to release 0.4 for a while, whose sealer divides spans.
type heldEntries struct {
	entries []*Entry
	lacking map[string][]*Read // by the hash of their list
}

// add takes the next older entry, and returns the entries that are now complete.
func (h *heldEntries) add(e *Entry) []*Entry {
	h.entries = append(h.entries, e)
	for i, r := range e.Reads {
		if r.lacksSources() {
			h.lacking[r.SourceList] = append(h.lacking[r.SourceList], &e.Reads[i])
		} else {
			h.fill(r.SourceList, r.Sources)
		}
	}
	if len(h.lacking) > 0 {
		return nil
	}
	return h.release()
}

func (h *heldEntries) fill(list string, sources []string) {
	for _, r := range h.lacking[list] {
		r.Sources = sources
	}
	delete(h.lacking, list)
}

// release returns all entries. A list that is still lacking was discarded with its entry, and shows as cut short.
func (h *heldEntries) release() []*Entry {
	for _, reads := range h.lacking {
		for _, r := range reads {
			r.Sources, r.SourceList = []string{More}, ""
		}
	}
	clear(h.lacking)

	entries := h.entries
	h.entries = nil
	return entries
}
