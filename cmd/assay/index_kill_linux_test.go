package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/testtier"
)

// TestIndexKill kills the server while it writes, records and merges the files of the index by test. After each start,
// and again once the index has followed, the answers must be those of the segments, and no file may be left over. With
// ASSAY_SOAK, it goes on for that long.
func TestIndexKill(t *testing.T) {
	t.Parallel()
	seed := uint64(time.Now().UnixNano())
	t.Logf("seed %d", seed)
	bin, span := binary(t), testtier.SoakTime()
	for began := time.Now(); ; seed++ {
		k := &indexKills{rollupKills: rollupKills{t: t, rng: rand.New(rand.NewPCG(seed, 1))}}
		k.run(bin, testtier.Size(t, 1, 4))
		if time.Since(began) >= span {
			return
		}
	}
}

type indexKills struct {
	rollupKills
	data string
}

const indexedQuestion = "SELECT _source, _period, COUNT(DISTINCT patient), SUM(value) FROM labs WHERE test = 'T1' " +
	"GROUP BY 1, 2 ORDER BY 1, 2"

func (k *indexKills) change(round int) {
	for source := range 18 {
		csv := []byte("id,patient,test,value\n")
		for row := range 300 {
			id := round*295 + row // the first five amend the month before
			csv = fmt.Appendf(csv, "%d,P%d,T%d,%d.5\n", id, id%50, k.rng.IntN(9), k.rng.IntN(40))
		}
		k.call(k.root, "PUT", fmt.Sprintf("/v1/tables/labs/load?source=H%d&period=%s", source, month(round)), string(csv))
	}
	k.sql(k.root, fmt.Sprintf("INSERT INTO opt_outs (source, patient) VALUES ('H%d', 'P%d')", round, k.rng.IntN(50)))
}

func (k *indexKills) compare(when string) {
	for _, token := range []string{k.analyst, k.root} {
		got := k.sql(token, indexedQuestion)
		want := k.sql(token, "SET STATEMENT assay_disable = 'index_by_test' FOR "+indexedQuestion)
		if got != want {
			k.t.Fatalf("%s, the index gives\n%s\nand the segments\n%s", when, got, want)
		}
	}
}

func (k *indexKills) files(suffix string) []string {
	names, err := filepath.Glob(filepath.Join(k.data, "cache", "index", "*"+suffix))
	noError(k.t, err)
	return names
}

// awaitComplete waits until the question reads nothing but the index, and every file is one of it.
func (k *indexKills) awaitComplete() {
	eventually(k.t, func() error {
		plan, files := k.sql(k.root, "EXPLAIN "+indexedQuestion), len(k.files(".parquet"))
		if !strings.Contains(plan, "index by test") || !strings.Contains(plan, fmt.Sprintf("segments=%d/", files)) ||
			len(k.files("")) != 2*files {
			return fmt.Errorf("with the files %v, the plan is\n%s", k.files(""), plan)
		}
		return nil
	})
}

func (k *indexKills) run(bin string, kills int) {
	k.data, k.root = filepath.Join(k.t.TempDir(), "data"), strings.Repeat("r", 32)
	defer os.RemoveAll(k.data)
	tokens := filepath.Join(k.t.TempDir(), "tokens")
	noError(k.t, os.WriteFile(tokens, []byte("root "+k.root+"\n"), 0o600))
	for round := range kills + 1 {
		p, err := launchIn(k.t, nil, bin, k.data, "--token-file", tokens, "--log-level", "warn")
		noError(k.t, err)
		if k.url = p.url; round == 0 {
			k.setUp()
		} else {
			k.compare("after a kill")
			k.awaitComplete()
			k.compare("once the index has followed")
		}

		if round < kills {
			known := k.files("")
			k.change(round)
			for deadline := time.Now().Add(5 * time.Second); time.Now().Before(deadline); time.Sleep(time.Millisecond) {
				if !slices.Equal(k.files(""), known) {
					break
				}
			}
			time.Sleep(time.Duration(k.rng.IntN(20)) * time.Millisecond)
		}
		p.kill()
	}
}
