package study

import (
	"context"
	"maps"
	"slices"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/schema"
)

// Hospital is one that a study or an audit can be about.
type Hospital struct {
	Source string `json:"source"`
	Name   string `json:"name,omitempty"`
}

// Hospitals lists the platform's hospitals for auditors, and for those who find a protected table in the dictionary and
// so can apply for its rows. It says nothing of their deliveries. A hospital's own users do not learn the others here.
func (s Studies) Hospitals(ctx context.Context) (list []Hospital, _ error) {
	reader := s.reader(ctx)
	audits := reader.Rights.Can(access.Audit) == nil
	tables := slices.DeleteFunc(slices.Clone(reader.Snap.Tables()), func(t *schema.Table) bool {
		mayApply := t.Protected && reader.FindsOpen(t)
		return t.Reference || t.Database != "" && !t.IsProtectedOriginal() || !audits && !mayApply
	})
	if !audits && (len(tables) == 0 || len(deliveredSources(reader)) > 0) {
		return nil, nil
	}

	names := map[string]string{}
	for _, t := range tables {
		for code := range reader.Snap.Sources(t.ID) {
			names[code] = ""
		}
	}
	for source, err := range sources.All(reader.Snap) {
		if err != nil {
			return nil, err
		}
		names[source.Code] = source.Name
	}
	delete(names, "")
	for _, code := range slices.Sorted(maps.Keys(names)) {
		list = append(list, Hospital{code, names[code]})
	}
	return list, nil
}
