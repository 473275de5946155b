package datagen_test

import (
	"bytes"
	"io"
	"maps"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/datagen"
)

func TestLaboratoriesAmendAndHaveALongTail(t *testing.T) {
	labs := datagen.Laboratories{Results: 400_000, Seed: 1}
	read := func(write func(io.Writer, datagen.Delivery) error) (byResult map[string]string, lines int) {
		byResult = map[string]string{}
		for month := range datagen.HistoryMonths {
			var file bytes.Buffer
			if err := write(&file, datagen.Delivery{Month: month}); err != nil {
				t.Fatal(err)
			}
			for _, line := range strings.Split(strings.TrimSpace(file.String()), "\n")[1:] {
				_, cells, _ := strings.Cut(line, ",R")
				byResult[cells[:9]] = cells
				lines++
			}
		}
		return byResult, lines
	}

	latest, sent := read(labs.WriteDelivery)
	keyed, kept := read(labs.WriteKeyed)
	if !maps.Equal(latest, keyed) || kept != len(keyed) {
		t.Error("the rivals' files do not have the latest version of each result once")
	}
	if amended := sent - kept; kept < 97_000 || kept > 103_000 || amended < kept/150 || amended > kept/75 {
		t.Errorf("one of four hospitals has sent %d lines for %d results", sent, kept)
	}

	tests := map[string]int{}
	for _, cells := range latest {
		tests[strings.Split(cells, ",")[6]]++
	}
	common, rare := tests[datagen.CommonTest], tests[datagen.RareTest]
	if len(tests) < 500 || common < kept/20 || rare == 0 || rare > kept/1000 {
		t.Errorf("%d tests, with %d common and %d rare results", len(tests), common, rare)
	}
}
