package catalog

import (
	"slices"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/schema"
)

// ColdKind is the kind of the records that say which segments live in the mirror alone. Each is named after a delivery
// or compaction. They belong to no table, because a dropped table must not be copied back to the disks. They need
// LevelFailClosed.
const ColdKind = "cold"

// ColdMark is the body of such a record: "0 *", or "4711 ID ID".
type ColdMark struct {
	Shortage uint64      // the catalog index at which a disk ran short; 0 if the table's rule made the segments cold
	All      bool        // of the entry's segments
	Segments []schema.ID // unless All
}

const allSegments = "*"

// Covers reports whether the mark includes a segment.
func (m ColdMark) Covers(segment schema.ID) bool {
	return m.All || slices.Contains(m.Segments, segment)
}

// Record returns the record that stores the mark, or that removes it if it covers nothing.
func (m ColdMark) Record(entry schema.ID) Record {
	words := []string{strconv.FormatUint(m.Shortage, 10)}
	for _, id := range m.Segments {
		words = append(words, id.String())
	}
	if m.All {
		words = append(words[:1], allSegments)
	}

	r := Record{Kind: ColdKind, Name: entry.String()}
	if len(words) > 1 {
		r.Body = strings.Join(words, " ")
	}
	return r
}

// HasCold reports whether any segment is cold.
func (s *Snapshot) HasCold() bool {
	for range s.Records(ColdKind).Prefix("") {
		return true
	}
	return false
}

// ColdMark returns the mark of a delivery or compaction. A historical snapshot shows the current one.
func (s *Snapshot) ColdMark(entry schema.ID) (m ColdMark, marked bool) {
	body, marked := s.Records(ColdKind).Get(entry.String())
	if !marked {
		return m, false
	}

	shortage, list, _ := strings.Cut(body, " ")
	m.Shortage, _ = strconv.ParseUint(shortage, 10, 64)
	if m.All = list == allSegments; m.All {
		return m, true
	}
	for word := range strings.FieldsSeq(list) {
		if id, err := schema.ParseID(word); err == nil {
			m.Segments = append(m.Segments, id)
		}
	}
	return m, true
}

// IsCold reports whether a segment of a delivery or compaction lives in the mirror alone.
func (s *Snapshot) IsCold(entry, segment schema.ID) bool {
	body, marked := s.Records(ColdKind).Get(entry.String())
	return marked && (strings.HasSuffix(body, allSegments) || strings.Contains(body, segment.String()))
}
