package main

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
)

// knownQuery is a query on the tables of loadSources whose answer follows from arithmetic.
type knownQuery struct {
	sql       string
	rows, sum int64 // the sum is that of the first column
}

// distributed keeps a small query from running on its coordinator alone.
const distributed = "SET STATEMENT assay_disable = 'fusion' FOR "

// unhedged also keeps each task on its node, however slow that is.
const unhedged = "SET STATEMENT assay_disable = 'fusion,hedging' FOR "

const labsRows = labsSegments * labsSegmentRows

// sumOver adds up a function of the row numbers of a table.
func sumOver(rows int64, of func(n int64) int64) (sum int64) {
	for n := range rows {
		sum += of(n)
	}
	return sum
}

const rankedLabs = "(SELECT n, patient, ROW_NUMBER() OVER (PARTITION BY patient ORDER BY n) r FROM labs)"

func rankOfLab(n int64) int64 { return n/labsPatients + 1 }

// windowQuery shuffles all rows.
func windowQuery() knownQuery {
	sum := sumOver(labsRows, func(n int64) int64 { return n * rankOfLab(n) })
	return knownQuery{"SELECT n * r FROM " + rankedLabs + " l", labsRows, sum}
}

// wideWindowQuery is windowQuery with rows that do not fit into the socket of a client that pauses.
func wideWindowQuery() knownQuery {
	q := windowQuery()
	q.sql = "SELECT n * r, REPEAT('x', 100) FROM " + rankedLabs + " l"
	return q
}

// joinQuery probes a broadcast table in many tasks.
func joinQuery() knownQuery {
	sum := sumOver(labsRows, func(n int64) int64 { return n % labsPatients * rankOfLab(n) })
	return knownQuery{"SELECT p.n * r FROM " + rankedLabs + " l JOIN patients p USING (patient)", labsRows, sum}
}

// twoShufflesQuery frees its first shuffle before it reads the second, which leaves buffers on all nodes. Its rows are
// too wide to fit into the socket of a client that pauses.
func twoShufflesQuery() knownQuery {
	sum := sumOver(labsRows, func(n int64) int64 { return rankOfLab(n) * (n%100 + 1) })
	const columns = "r * ROW_NUMBER() OVER (PARTITION BY n DIV 100 ORDER BY n), REPEAT('x', 100)"
	return knownQuery{"SELECT " + columns + " FROM " + rankedLabs + " l", labsRows, sum}
}

func sortedQuery() knownQuery {
	return knownQuery{"SELECT n FROM labs ORDER BY patient, n", labsRows, labsRows * (labsRows - 1) / 2}
}

// zoneQuery has one group only if all its nodes agree on Cuba's offset, which tzdata 2026f has changed for that day.
func zoneQuery() knownQuery {
	const local = "CONVERT_TZ(TIMESTAMP '2026-12-15 12:00:00' + INTERVAL n % 60 MINUTE, 'UTC', 'America/Havana')"
	return knownQuery{"SELECT COUNT(*) FROM labs GROUP BY HOUR(" + local + ")", 1, labsRows}
}

func sourcesQuery() knownQuery {
	return knownQuery{"SELECT SUM(n) FROM visits GROUP BY _source", largeSources, largeSources * (largeSources - 1) / 2}
}

func coldQuery() knownQuery {
	sum := sumOver(coldSegments*coldSegmentRows, func(n int64) int64 { return n % 7 })
	return knownQuery{"SELECT SUM(n % 7) FROM archive", 1, sum}
}

// check runs the query on a node. If pause is not nil, it is called after the first row, while nothing is read.
func (q knownQuery) check(m *member, pause func()) error { return q.checkWith(distributed, m, pause) }

// checkWith is check with another prefix of the statement.
func (q knownQuery) checkWith(prefix string, m *member, pause func()) error {
	// Compressed, the whole answer would fit into the socket, and the query would end during the pause.
	transport := &http.Transport{DisableCompression: true, DisableKeepAlives: true}
	client := http.Client{Transport: transport, Timeout: 2 * healthyFor}
	resp, err := client.Post(m.url+"/v1/sql?format=csv", "text/plain", strings.NewReader(prefix+q.sql))
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		text, _ := io.ReadAll(resp.Body)
		return fmt.Errorf("%s on %s: status %d: %s", q.sql, m.id, resp.StatusCode, text)
	}

	var rows, sum int64
	lines := bufio.NewScanner(resp.Body)
	lines.Scan() // the header
	for lines.Scan() {
		if rows == 0 && pause != nil {
			pause()
		}
		cell, _, _ := bytes.Cut(lines.Bytes(), []byte(","))
		n, _ := strconv.ParseInt(string(cell), 10, 64) // anything else shows in the sum
		rows++
		sum += n
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("%s on %s, after %d rows: %w", q.sql, m.id, rows, err)
	}
	if rows != q.rows || sum != q.sum {
		return fmt.Errorf("wrong answer from %s: %d rows with the sum %d, want %+v", m.id, rows, sum, q)
	}
	return nil
}

// recomputations counts how often a node has had lost exchange buffers recomputed since it started.
func (m *member) recomputations() int {
	return strings.Count(m.p.log(), "recomputing lost exchange buffers")
}
