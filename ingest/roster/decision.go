package roster

import (
	"strings"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/subject"
)

// A steward who deletes a similar entry, and leaves its cause, has decided that the two are different patients. The
// next file with that number must not hide it again, so the decision is a record: distinct/HASH(cause)/HASH(number).
// It ends with its cause.

const (
	decisionPrefix = "distinct/"
	decisionLabel  = "_similar" // of the secret under which the entries are hashed
)

type decisions struct {
	records catalog.Records
	secret  string
}

func (l Lists) decisions() decisions {
	return decisions{l.Snap.Records(catalog.SimilarKind), l.Policy.HashKey(decisionLabel)}
}

func (d decisions) hash(e entry) string {
	return subject.Pseudonym(d.secret, subject.Key(e.Source, e.Identifier))
}

func (d decisions) name(cause, similar entry) string {
	return decisionPrefix + d.hash(cause) + "/" + d.hash(similar)
}

// differ reports whether a steward has decided that two numbers are different patients'.
func (d decisions) differ(cause, similar entry) bool {
	_, decided := d.records.Get(d.name(cause, similar))
	return decided
}

// Decisions returns the records for the similar entries that are about to be deleted. s is the list without them.
func (l Lists) Decisions(s, old *Spellings) (records []catalog.Record) {
	d := l.decisions()
	for e := range old.similar {
		if s.isListed(e) {
			continue
		}
		for _, cause := range s.causesOf(e) {
			name := d.name(cause, e)
			records = append(records, catalog.Record{Kind: catalog.SimilarKind, Name: name, Body: "decided"})
		}
	}
	return records
}

// EndedDecisions returns the records that delete the decisions whose cause is not on a version of the list.
func (l Lists) EndedDecisions(s *Spellings) (records []catalog.Record) {
	d := l.decisions()
	if _, _, exist := d.records.Last(decisionPrefix); !exist {
		return nil
	}
	listed := map[string]bool{}
	for _, entries := range s.given {
		for _, e := range entries {
			listed[d.hash(e)] = true
		}
	}
	for name := range d.records.Prefix(decisionPrefix) {
		if cause, _, _ := strings.Cut(strings.TrimPrefix(name, decisionPrefix), "/"); !listed[cause] {
			records = append(records, catalog.Record{Kind: catalog.SimilarKind, Name: name})
		}
	}
	return records
}
