package planner

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/assaydb/assay/planner/logical"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/usage"
	"github.com/assaydb/assay/storage/schema"
)

// fillUsage fills assay.usage: one row per day, user, roles and endpoint. Those who watch the cluster see everybody's.
func (s *execution) fillUsage(v *logical.Values) error {
	rights, own := s.guard.Rights(), s.principal.Owner()
	administers := rights.Can(access.Administer) == nil
	narrowed := s.principal.Scope
	narrowed.Rights = nil

	owner := own
	switch {
	case administers || rights.Can(access.Audit) == nil || rights.Can(access.Operate) == nil:
		owner = ""
	case !narrowed.IsZero(): // a token for one purpose tells nothing of its user's other work
		return nil
	}
	rows, err := s.usage.Rows(s.ctx, owner)
	if err != nil {
		return err
	}

	sums, withheld := map[usage.Key]usage.Counts{}, map[usage.Key]bool{}
	for _, row := range rows {
		key := row.Key
		key.Withheld = false
		sums[key] = sums[key].Plus(row.Counts)
		withheld[key] = withheld[key] || row.Withheld && row.Owner == own && !administers
	}
	for _, key := range slices.SortedFunc(maps.Keys(sums), compareUsage) {
		v.Rows = append(v.Rows, usageRow(key, sums[key], withheld[key]))
	}
	return nil
}

func compareUsage(a, b usage.Key) int {
	return cmp.Or(cmp.Compare(a.Day, b.Day), cmp.Compare(a.User, b.User), cmp.Compare(a.Owner, b.Owner),
		cmp.Compare(a.Roles, b.Roles), cmp.Compare(a.Endpoint, b.Endpoint))
}

func usageRow(key usage.Key, c usage.Counts, withheld bool) []schema.Value {
	day, _ := time.Parse(time.DateOnly, key.Day) // the ledger wrote it
	row := []schema.Value{
		schema.IntValue(schema.TypeDate, schema.DayOf(day.UnixMicro())),
		textOrNull(key.User), textOrNull(key.Roles), textOrNull(key.Endpoint), intValue(c.Queries), intValue(c.Refused),
	}
	for _, n := range []int64{c.Hits, c.Scanned, c.Reserved} {
		if withheld {
			row = append(row, schema.NullValue(schema.TypeInt64))
		} else {
			row = append(row, intValue(n))
		}
	}
	return row
}
