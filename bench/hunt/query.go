package hunt

import (
	"regexp"
	"strings"
)

// query is SQL that means the same in Assay and, with the macros of duckdb.go, in DuckDB. It has exactly one right
// answer, and still has when any of its optional parts is dropped.
type query string

// Marks around an optional part. Parts may nest.
const partBegin, partEnd = "\x02", "\x03"

// The name of a result column says how it is compared with DuckDB. All others must be equal.
const (
	approxPrefix = "approx_" // DuckDB computes it in floating point
	ownPrefix    = "own_"    // the engines may differ, as sketches do: compared between variants only
)

func optional(part string) string { return partBegin + part + partEnd }

func (q query) sql() string {
	return strings.ReplaceAll(strings.ReplaceAll(string(q), partBegin, ""), partEnd, "")
}

// ordered reports whether the outermost query has an ORDER BY. That names columns only, so no parenthesis follows.
func (q query) ordered() bool {
	return strings.LastIndex(string(q), "ORDER BY") > strings.LastIndex(string(q), ")")
}

// simpler returns the query once without each of its optional parts.
func (q query) simpler() (out []query) {
	var open []int
	for i := range len(q) {
		switch q[i] {
		case partBegin[0]:
			open = append(open, i)
		case partEnd[0]:
			out, open = append(out, q[:open[len(open)-1]]+q[i+1:]), open[:len(open)-1]
		}
	}
	return out
}

func mentions(sql, name string) bool { return regexp.MustCompile(`\b` + name + `\b`).MatchString(sql) }
