package hunt

import (
	"regexp"
	"strings"
)

// query is SQL that means the same in Assay and, with the macros of duckdb.go, in DuckDB. Its result is deterministic,
// even with any of its optional parts dropped.
type query string

// Delimiters of an optional part. Parts may nest.
const partBegin, partEnd = "\x02", "\x03"

// A result column's name selects how it is compared with DuckDB. The default is equality.
const (
	approxPrefix = "approx_" // DuckDB computes it in floating point
	ownPrefix    = "own_"    // the engines may differ, as sketches do: compared between variants only
)

func optional(part string) string { return partBegin + part + partEnd }

// either is SQL that the engines spell differently. Assay reads DuckDB's spelling as a comment, so a Case needs only
// one text. Neither may contain an optional part.
func either(assay, duckDB string) string { return "/*<*/" + assay + "/*duckdb:" + duckDB + "*/" }

var spellings = regexp.MustCompile(`/\*<\*/.*?/\*duckdb:(.*?)\*/`)

func (q query) duckSQL() string { return spellings.ReplaceAllString(q.sql(), "$1") }

const zonePrefix = "/*zone:"

// inZone is a query that runs in a time zone. It may not read TIMESTAMP columns, which have no zone in DuckDB.
func inZone(zone, sql string) query { return query(zonePrefix + zone + "*/ " + sql) }

func (q query) zone() string {
	rest, ok := strings.CutPrefix(string(q), zonePrefix)
	if !ok {
		return "UTC"
	}
	zone, _, _ := strings.Cut(rest, "*/")
	return zone
}

func (q query) sql() string {
	return strings.ReplaceAll(strings.ReplaceAll(string(q), partBegin, ""), partEnd, "")
}

// ordered reports whether the outermost query has an ORDER BY. That clause lists only names, so no parenthesis follows
// it.
func (q query) ordered() bool {
	return strings.LastIndex(string(q), "ORDER BY") > strings.LastIndex(string(q), ")")
}

// simpler returns one copy of the query per optional part, with that part removed.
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
