package node_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/assaydb/assay/ingest/txn"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/testtier"
)

const mappedResults = "id,patient,test,taken,value,unit\n"

var probedWarnings = []string{"limits-as-values", "words-as-null", "unmapped-results"}

// The question reads one hospital. Its probe for unmapped results concerns the whole table.
func TestProbeReadsOnlyWhatALoadHasChanged(t *testing.T) {
	s, read := openWatchedSite(t, "a")
	l := newCountedLabs(s, 1, labsShape{})
	send := func(hospital, month int) {
		row := fmt.Sprintf("%d,P1,GLU,2025-%02d-01,5,mmol/L\n%[1]d0,P2,GLU,2025-%02[2]d-01,90,mg/dL\n", month, month)
		l.deliver("labs", fmt.Sprint("H", hospital), fmt.Sprintf("2025-%02d", month), mappedResults+row)
	}
	for hospital := range 6 {
		send(hospital, 1)
	}
	ask := func() string {
		read.take()
		req := planner.Request{SQL: "SELECT COUNT(*) FROM labs_standard WHERE code_std = 'absent'", Cache: "bypass"}
		_, err := l.as("ana").try(req)
		l.must(err)
		return read.take()
	}
	if got := ask(); got != "H0 H1 H2 H3 H4 H5" {
		t.Fatalf("the first probe reads %q", got)
	}
	send(2, 2)
	if got := ask(); got != "H2" {
		t.Errorf("after a load, the probe reads %q", got)
	}
}

// Doubtful rows are rare here, so that loads, replacements, amendments and reverts turn each warning on and off.
func TestRememberedProbesFollowEveryChange(t *testing.T) {
	began, ended := map[string]bool{}, map[string]bool{} // by the code of a warning
	for seed := range uint64(testtier.Size(t, 1, 4)) {
		l, rng := newCountedLabs(openQuietSite(t, nil), seed, labsShape{}), rand.New(rand.NewPCG(seed, 5))
		var latest schema.ID
		before := map[string]string{} // the warnings of each question
		for step := range 60 {
			if latest.IsZero() || rng.IntN(5) > 0 {
				rest := []string{
					"GLU,2025-01-01,<5,mmol/L", "GLU,2025-01-01,2+,mmol/L", "GLU,2025-01-01,5,g/L",
					"NEW,2025-01-01,5,g/L",
				}
				row := "GLU,2025-01-01,6,mmol/L"
				if at := rng.IntN(3 * len(rest)); at < len(rest) {
					row = rest[at]
				}
				id := rng.IntN(2) // a result keeps its patient, or a revert would be refused
				csv := fmt.Sprintf("%s%d,P%d,%s\n%d,P9,GLU,2025-01-02,%d,mmol/L\n",
					mappedResults, id, id, row, 100+step, step)
				latest = l.deliver("labs", fmt.Sprint("H", rng.IntN(2)), fmt.Sprint("2025-0", 1+rng.IntN(2)), csv).DeliveryID
			} else {
				_, err := l.node.Loader().Revert(l.ctx, latest, txn.Choices{})
				l.must(err)
				latest = schema.ID{}
			}
			if step == 30 {
				l.optOut("NULL", 1)
			}

			for _, sql := range []string{
				"SELECT AVG(value_std) FROM labs_standard WHERE code_std = 'glucose'",
				"SELECT AVG(value) FROM labs WHERE test = 'GLU' AND unit = 'mmol/L'",
			} {
				if rng.IntN(4) > 0 { // otherwise the next probe follows several changes
					req := planner.Request{SQL: sql, Cache: "bypass"}
					l.as("ana").expectAsFromRows(fmt.Sprint("step ", step), req)
					now := l.as("ana").doubtsOf(sql)
					for _, code := range probedWarnings {
						had, has := strings.Contains(before[sql], code), strings.Contains(now, code)
						began[code], ended[code] = began[code] || has && !had, ended[code] || had && !has
					}
					before[sql] = now
				}
			}
		}
	}
	for _, code := range probedWarnings {
		if !began[code] || !ended[code] {
			t.Errorf("no change has turned %s on and off", code)
		}
	}
}
