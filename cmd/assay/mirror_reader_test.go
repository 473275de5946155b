package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/parquet-go/parquet-go"

	"github.com/assaydb/assay/storage/testtier"
)

// sumFiles counts and sums the column v of some Parquet files, without Assay's reader.
func sumFiles(files []string) (string, error) {
	var count, sum int64
	for _, name := range files {
		rows, err := parquet.ReadFile[struct {
			V int64 `parquet:"v,optional"`
		}](name)
		if err != nil {
			return "", err
		}
		for _, r := range rows {
			count, sum = count+1, sum+r.V
		}
	}
	return fmt.Sprint(count, ",", sum), nil
}

// sumInClickHouse asks 40 times through one statement. It returns nothing after an error.
func sumInClickHouse(cmd *exec.Cmd, dir, ddl, table string) (sums []string) {
	r := engineRun{Setup: []string{ddl}}
	for range 40 {
		r.Queries = append(r.Queries, "SELECT count(), sum(v) FROM "+table)
	}
	request, _ := json.Marshal(r)
	cmd.Dir, cmd.Stdin = dir, bytes.NewReader(request)
	out, _ := cmd.Output()
	var answers [][][]string
	json.Unmarshal(out, &answers)
	for _, rows := range answers {
		sums = append(sums, strings.Join(rows[0], ","))
	}
	return sums
}

// changeInEveryWay calls committed after each commit that changes the table's rows.
func changeInEveryWay(t *testing.T, b *bucket, committed func(table string)) {
	table, value := "labs", 0
	load := func(hospital, period, from, to int) {
		body := []byte("id,patient,v\n")
		for id := from; id < to; id++ {
			value++
			body = fmt.Appendf(body, "%d,P%d-%[1]d,%[3]d\n", id, hospital, value)
		}
		b.send(t, table, fmt.Sprintf("mode=replace&source=H%d&period=%s", hospital, month(period)), string(body))
		committed(table)
	}
	for round := range 4 {
		for hospital := range 4 {
			load(hospital, round, 100*round, 100*round+50)
		}
		job(t, b.p.url, "tables/"+table+"/compact")
		load(0, round, 100*round, 100*round+30)       // replaces a part of the merged segment
		load(1, round+10, 100*round+10, 100*round+15) // amends another part
		queryCSV(t, b.p.url, fmt.Sprint("DELETE FROM ", table, " WHERE id = ", 100*round+20))
		committed(table)

		switch round {
		case 1:
			queryCSV(t, b.p.url, "RENAME TABLE labs TO results")
			table = "results"
		case 2:
			eraseAndSettle(t, b.p.url, "P2-205")
			committed(table)
		}
	}
}

// Readers that never pause see only committed versions, or errors.
func TestReadersSeeWholeVersions(t *testing.T) {
	notShort(t)
	dir := t.TempDir()
	b := &bucket{p: serve(t, binary(t), filepath.Join(dir, "data"), "--compact", "off")}
	queryCSV(t, b.p.url, "CREATE TABLE labs (id INT, patient TEXT, v BIGINT, PRIMARY KEY (id))")
	queryCSV(t, b.p.url, "ALTER TABLE labs SET SUBJECT (patient)")
	publishInClear(t, b.p.url, "labs")

	var stop atomic.Bool
	var readers sync.WaitGroup
	defer readers.Wait()
	defer stop.Store(true)
	var seen sync.Map // from a count and sum to the reader
	read := func(target string, sums func(printed, table string) []string) {
		readers.Go(func() {
			answers := 0
			defer func() { t.Logf("the reader of %s got %d answers", target, answers) }()
			for !stop.Load() {
				for _, table := range []string{"labs", "results"} {
					if status, printed := get(t, b.p.url+"/v1/tables/"+table+"/ddl?for="+target); status == http.StatusOK {
						for _, sum := range sums(printed, table) {
							seen.Store(sum, target)
							answers++
						}
					}
				}
			}
		})
	}

	var lists [][]string
	read("files", func(printed, _ string) (sums []string) {
		lists = append(lists, strings.Fields(printed))
		for _, files := range [][]string{lists[len(lists)/2], lists[len(lists)-1]} { // a stale list, too
			if sum, err := sumFiles(files); err == nil {
				sums = append(sums, sum)
			}
		}
		return sums
	})
	if _, err := os.Stat("../../bench/rival/node_modules"); err == nil && testtier.Size(t, 0, 1) == 1 {
		read("clickhouse", func(printed, table string) []string {
			return sumInClickHouse(engineCommand(t, "clickhouse"), dir, printed, table)
		})
	}

	versions := map[string]bool{"0,0": true}
	changeInEveryWay(t, b, func(table string) {
		version := strings.Join(queryRows(t, b.p.url, "SELECT COUNT(*), SUM(v) FROM "+table)[1], ",")
		versions[version] = true
		pollUntil(t, "a reader has seen "+version, func() bool { _, ok := seen.Load(version); return ok })
	})
	stop.Store(true)
	readers.Wait()
	for sum, reader := range seen.Range {
		if !versions[sum.(string)] {
			t.Errorf("the reader of %s saw the count and sum %s, which no version has", reader, sum)
		}
	}
}
