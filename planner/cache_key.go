package planner

import (
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"

	"github.com/assaydb/assay/planner/bind/literal"
	"github.com/assaydb/assay/planner/resultcache"
	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/raft/sources"
	"github.com/assaydb/assay/storage/expr"
	"github.com/assaydb/assay/storage/schema"
)

// bypassesCache reports whether the caller wants the query to run. Who switches an optimization off wants that too.
func (s *execution) bypassesCache() bool {
	return s.req.Cache == "bypass" || s.needs.NoCache || s.req.Debug != Debug{} || s.settings()[disableVariable].S != ""
}

// cacheKey covers all that gives a query its meaning, except the catalog. Callers never share an entry, since a hit
// would tell one what the other has asked. size is the length of what was hashed.
func (s *execution) cacheKey() (key resultcache.Key, size int) {
	b := appendText(make([]byte, 0, 512+len(s.req.SQL)), s.req.SQL)
	b = appendText(appendText(appendText(b, s.req.Zone), s.req.systemZone), s.req.CurrentDatabase())
	b = fmt.Appendf(b, "%v %d %d %t", s.options, s.req.At, s.req.AtTime.UnixMicro(), s.guard.ReadsPast())
	b = fmt.Appendf(b, "%#v %t %t", s.principal, s.req.CompleteOnly, s.req.zoneIsImplied)
	// These hide rows without changing a table: the codes that count as one hospital, and the erased controls of pairs.
	b = fmt.Appendf(b, " %d %d", sources.Version(s.snap), erasure.ChangedAt(s.snap))
	b = fmt.Append(b, s.acceptedCodes()) // they decide which probes run, and how many decimals a quotient gets
	if s.req.Caller != nil {
		b = fmt.Appendf(b, " for %q", s.req.Caller.Owner())
	}

	for _, name := range slices.Sorted(maps.Keys(s.req.Params)) {
		b = appendParameter(appendText(append(b, ':'), name), s.req.Params[name])
	}

	b = appendText(s.req.appendFilters(b), s.req.SignSuffix)

	for _, name := range s.temporaryTables().Names() { // they shadow stored tables; a query that reads one is not kept
		b = appendText(append(b, '#'), name)
	}

	// A transaction matters only through its snapshot, which is compared when an entry is found.
	session := sessions.State{Settings: maps.Clone(s.settings())}
	session.EndTransaction()
	b = appendValues(b, session.Settings)
	if len(s.needs.Variables) > 0 {
		b = appendValues(b, s.session.Variables)
	}
	return sha256.Sum256(b), len(b)
}

func appendText(b []byte, text string) []byte {
	return append(binary.AppendUvarint(b, uint64(len(text))), text...)
}

func appendParameter(b []byte, value any) []byte {
	if list, ok := value.([]any); ok {
		b = append(b, '(')
		for _, item := range list {
			b = appendParameter(b, item)
		}
		return append(b, ')')
	}
	if v, err := literal.FromGo(value); err == nil {
		return expr.AppendValue(append(b, '='), v)
	}
	return fmt.Appendf(b, "?%T %#[1]v", value)
}

func appendValues(b []byte, values map[string]schema.Value) []byte {
	b = binary.AppendUvarint(append(b, '@'), uint64(len(values)))
	for _, name := range slices.Sorted(maps.Keys(values)) {
		b = expr.AppendValue(appendText(b, name), values[name])
	}
	return b
}
