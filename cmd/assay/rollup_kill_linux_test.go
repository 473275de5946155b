package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/http/api"
	"github.com/assaydb/assay/storage/testtier"
)

// TestRollupKill kills the server while it builds rollups for new loads, amendments and opt-outs. After each start, and
// again once the rollups have followed, an analyst's answers must be those of the rows. With ASSAY_SOAK, it goes on
// for that long.
func TestRollupKill(t *testing.T) {
	t.Parallel()
	span := testtier.SoakTime()
	seed := uint64(time.Now().UnixNano())
	t.Logf("seed %d", seed)
	bin := binary(t)
	for began := time.Now(); ; seed++ {
		k := &rollupKills{t: t, rng: rand.New(rand.NewPCG(seed, 1))}
		k.run(bin, testtier.Size(t, 2, 6))
		if time.Since(began) >= span {
			return
		}
	}
}

type rollupKills struct {
	t             *testing.T
	rng           *rand.Rand
	url           string
	root, analyst string // tokens
}

func (k *rollupKills) request(token, method, path, body string) *http.Request {
	req, err := http.NewRequest(method, k.url+path, strings.NewReader(body))
	noError(k.t, err)
	if token != "" {
		req.Header.Set("Authorization", "Bearer "+token)
	}
	return req
}

func (k *rollupKills) call(token, method, path, body string) string {
	k.t.Helper()
	status, text := do(k.t, k.request(token, method, path, body))
	if status >= 300 {
		k.t.Fatalf("%s %s %.80s: %d %s", method, path, body, status, text)
	}
	return text
}

func (k *rollupKills) sql(token, sql string) string {
	k.t.Helper()
	return k.call(token, "POST", "/v1/sql?format=csv", sql)
}

func (k *rollupKills) setUp() {
	k.sql(k.root, "CREATE TABLE labs (id BIGINT, patient TEXT, test TEXT, value DECIMAL(9,1), PRIMARY KEY (id)) "+
		"ORDER BY (test) SUBJECT (patient) PER SOURCE PROTECTED")
	k.call(k.root, "PUT", "/v1/tables/labs/measure", `{"test":"test","value":"value"}`)
	for _, sql := range []string{"CREATE USER ana", "GRANT analyst TO ana", "GRANT SELECT ON labs TO ana"} {
		k.sql(k.root, sql)
	}
	var created struct{ Token string }
	noError(k.t, json.Unmarshal([]byte(k.call(k.root, "POST", "/v1/tokens", `{"user":"ana","name":"test"}`)), &created))
	k.analyst = created.Token
}

func (k *rollupKills) change(round int) {
	for source := range 3 {
		csv := []byte("id,patient,test,value\n")
		for row := range 3000 {
			id := round*2990 + row // the first ten amend the month before
			csv = fmt.Appendf(csv, "%d,P%d,T%d,%d.5\n", id, id%200, k.rng.IntN(9), k.rng.IntN(40))
		}
		k.call(k.root, "PUT", fmt.Sprintf("/v1/tables/labs/load?mode=replace&source=H%d&period=%s", source, month(round)), string(csv))
	}
	source := []string{"'H0'", "'H1'", "NULL"}[k.rng.IntN(3)]
	k.sql(k.root, fmt.Sprintf("INSERT INTO opt_outs (source, patient) VALUES (%s, 'P%d')", source, k.rng.IntN(200)))
}

func (k *rollupKills) compare(when string) {
	const question = "SELECT _source, _period, test, COUNT(*), SUM(value), MEDIAN(value) FROM labs GROUP BY 1, 2, 3 " +
		"ORDER BY 1, 2, 3"
	for _, token := range []string{k.analyst, k.root} {
		got, want := k.sql(token, question), k.sql(token, "SET STATEMENT assay_disable = 'rollups' FOR "+question)
		if got != want {
			k.t.Fatalf("%s, the rollups give\n%s\nand the rows\n%s", when, got, want)
		}
	}
}

func (k *rollupKills) run(bin string, kills int) {
	data := filepath.Join(k.t.TempDir(), "data")
	defer os.RemoveAll(data)
	k.root = strings.Repeat("r", 32)
	tokens := filepath.Join(k.t.TempDir(), "tokens")
	noError(k.t, os.WriteFile(tokens, []byte("root "+k.root+"\n"), 0o600))
	for round := range kills + 1 {
		p, err := launchIn(k.t, nil, bin, data, "--token-file", tokens, "--rollups", "always", "--log-level", "warn")
		noError(k.t, err)
		if k.url = p.url; round == 0 {
			k.setUp()
		}
		k.compare("after a kill")
		eventually(k.t, func() error {
			var status api.RollupStatus
			err := json.Unmarshal([]byte(k.call(k.root, "GET", "/v1/tables/labs/rollup", "")), &status)
			if status.CountedRows != status.Rows {
				return fmt.Errorf("the status is %+v: %w", status, err)
			}
			return nil
		})
		k.compare("once they have followed")

		if round < kills {
			k.change(round)
			k.call(k.root, "POST", "/v1/tables/labs/rollup", "")
			time.Sleep(time.Duration(k.rng.IntN(60)) * time.Millisecond)
		}
		p.kill()
	}
}
