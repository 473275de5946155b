package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/raft/erasure"
	"github.com/assaydb/assay/storage/testtier"
)

// TestErasureAfterRandomHistories erases between loads, reverts, statements, compactions, retypes and moves to the cold
// tier. Each time exactly that patient must be gone, from queries, the disk and what other engines read.
func TestErasureAfterRandomHistories(t *testing.T) {
	t.Parallel()
	layouts := []string{"ORDER BY (patient)", "PARTITION BY (test)", ""}
	layouts = slices.Repeat(layouts, testtier.Soaked(1, 10))
	for seed, layout := range layouts {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			if seed > 0 {
				notShort(t)
			}
			walkAndErase(t, rand.New(rand.NewPCG(uint64(seed), 58)), layout)
		})
	}
}

func walkAndErase(t *testing.T, rng *rand.Rand, layout string) {
	dir := t.TempDir()
	base := serve(t, binary(t), dir+"/data", "--compact", "off", "--mirror", "file://"+dir+"/mirror").url
	queryCSV(t, base, "CREATE TABLE labs (patient VARCHAR, test VARCHAR, value BIGINT) "+layout)
	queryCSV(t, base, "ALTER TABLE labs SET SUBJECT (patient)")
	publishInClear(t, base, "labs")
	if layout == "" {
		if status, text := send(t, "PUT", base+"/v1/tables/labs/lifecycle", `{"local_periods":1}`); status != 200 {
			t.Fatal(text)
		}
	}

	const firstPatient, patients = 7_391_046_280, 8
	for round := range testtier.Size(t, 2, 5) {
		for range 12 {
			changeAtRandom(t, base, rng, func() int { return firstPatient + rng.IntN(patients) })
		}

		patient := fmt.Sprint(firstPatient + round)
		want := queryCSV(t, base, fmt.Sprintf(allLabs, "WHERE patient <> '"+patient+"'"))
		eraseAndSettle(t, base, patient)
		checkQuery(t, base, fmt.Sprintf(allLabs, ""), want)
		drained(t, base)
		compareWithView(t, base, "labs", "erasing "+patient)

		var dirs []string
		for _, name := range []string{"data", "mirror/protected-iceberg", "mirror/catalog"} {
			dirs = append(dirs, filepath.Join(dir, name))
		}
		for _, f := range mirrorFiles(t, "file://"+filepath.Join(dir, "mirror"), "labs") {
			dirs = append(dirs, strings.TrimPrefix(f.URL, "file://"))
		}
		for _, erased := range []string{patient, fmt.Sprint(firstPatient)} {
			if files := filesWith(t, erased, dirs...); len(files) > 0 {
				t.Fatalf("after round %d, %s is in %v", round, erased, files)
			}
		}
	}
	if out := job(t, base, "verify"); !strings.Contains(out, `"damaged":[]`) {
		t.Errorf("verify: %s", out)
	}
}

func changeAtRandom(t *testing.T, base string, rng *rand.Rand, patient func() int) {
	status, text := http.StatusOK, ""
	switch step := rng.IntN(13); step {
	case 0, 1:
		_, text = send(t, "POST", base+"/v1/tables/labs/compact", "")
		var started struct{ ID string }
		noError(t, json.Unmarshal([]byte(text), &started))
		pollUntil(t, "the compaction has ended", func() bool {
			_, text = get(t, base+"/v1/jobs/"+started.ID)
			return strings.Contains(text, "SUCCEEDED")
		})
	case 2:
		queryCSV(t, base, fmt.Sprintf("DELETE FROM labs WHERE patient = '%d' AND value %% 2 = 0", patient()))
	case 3:
		update := fmt.Sprintf("UPDATE labs SET patient = '%d' WHERE value %% 9 = 0", patient())
		if status, text = send(t, "POST", base+"/v1/sql", update); strings.Contains(text, "erased-subject") {
			return
		}
	case 4, 5:
		live := strings.Fields(queryCSV(t, base,
			"SELECT delivery_id FROM assay.deliveries WHERE state = 'live' ORDER BY source, period"))[1:]
		if len(live) > 0 {
			status, text = send(t, "POST", base+"/v1/deliveries/"+live[rng.IntN(len(live))]+"/revert", "")
		}
		if status == http.StatusGone || status == http.StatusConflict {
			return
		}
	case 6:
		to := []string{"BIGINT", "VARCHAR"}[rng.IntN(2)]
		status, text = send(t, "POST", base+"/v1/tables/labs/retype?column=patient&type="+to, "")
	default:
		file := "patient,test,value\n"
		for range 9 {
			file += fmt.Sprintf("%d,T%d,%d\n", patient(), rng.IntN(2), rng.IntN(1000))
		}
		file += fmt.Sprintf("%d,T1,1,surplus\n%d,T0,5\n", patient(), patient())
		status, text = put(t, base, "labs", fmt.Sprint("H", rng.IntN(2)), month(rng.IntN(3)), []byte(file))
	}
	if status >= 300 {
		t.Fatalf("status %d: %s", status, text)
	}
}

// eraseAndSettle returns once no place is pending.
func eraseAndSettle(t *testing.T, base, patient string) {
	t.Helper()
	var r erasure.Report
	_, text := send(t, "POST", base+"/v1/erasures", `{"subjects":[{"identifier":"`+patient+`"}]}`)
	pollUntil(t, "the erasure has settled", func() bool {
		if json.Unmarshal([]byte(text), &r) != nil || r.ID.IsZero() || r.Error != "" {
			t.Fatal(text)
		}
		_, text = get(t, base+"/v1/erasures/"+r.ID.String())
		return !slices.ContainsFunc(r.Places, func(p erasure.Place) bool { return p.State == erasure.PlacePending })
	})
}
