package infile

import (
	"encoding/csv"
	"io"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/assaydb/assay/ingest"
	"github.com/assaydb/assay/planner/sqlparse"
)

func upload(clauses, file string) (*ingest.Request, error) {
	stmt, err := sqlparse.ParseLoadData("/* x */ load data local infile 'f' into table t " + clauses)
	if stmt == nil || err != nil {
		return nil, err
	}
	req, err := Request(stmt, "")
	if err != nil {
		return nil, err
	}
	return req, Attach(req, stmt, nil, iotest.OneByteReader(strings.NewReader(file)))
}

// Values written with MySQL's escapes reach a CSV reader unchanged.
func TestEscapesBecomeQuotes(t *testing.T) {
	const alphabet = "aN\\\",\t\n"
	escape := strings.NewReplacer(`\`, `\\`, `"`, `\"`, ",", `\,`, "\t", `\t`, "\n", "\\\n")
	random := rand.New(rand.NewPCG(1, 2))

	for range 500 {
		want, fields := make([]string, 3), make([]string, 3)
		for i := range want {
			for range random.IntN(5) {
				want[i] += string(alphabet[random.IntN(len(alphabet))])
			}
			quote := strings.Repeat(`"`, random.IntN(2))
			fields[i] = quote + escape.Replace(want[i]) + quote
		}

		req, err := upload(`FIELDS TERMINATED BY 0x2c ENCLOSED BY '"'`, strings.Join(fields, ","))
		if err != nil {
			t.Fatal(err)
		}
		if got, err := csv.NewReader(req.Body).Read(); err != nil || !slices.Equal(got, want) {
			t.Fatalf("%q: got %q, %v; want %q", fields, got, err, want)
		}
	}
}

func TestRefusals(t *testing.T) {
	for clauses, want := range map[string]string{
		"(a, @b) SET b = @b + 1":    "computing columns",
		"SET @sorce = 'H1'":         `no parameter "sorce"`,
		"LINES STARTING BY 'x'":     "STARTING BY",
		"LINES TERMINATED BY '|'":   "lines must be",
		"FIELDS TERMINATED BY '||'": "single bytes",
		"SET @bytes = 2":            "sent 1 bytes",
		"FIELDS ESCAPED BY '!'":     "escapes need",
		"IGNORE 1":                  "expected LINES",
	} {
		if _, err := upload(clauses, "1"); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", clauses, err, want)
		}
	}
}

// A CSV file without escapes keeps its bytes, and so its hash.
func FuzzLoadData(f *testing.F) {
	f.Add("IGNORE 2 LINES (a, @b) SET @period = 2025", "a,\"b\"\"\"x\r\n\"open")
	f.Fuzz(func(t *testing.T, clauses, file string) {
		req, err := upload(`FIELDS TERMINATED BY ',' LINES TERMINATED BY '\n' `+clauses, file)
		if req == nil || err != nil {
			return
		}
		got, err := io.ReadAll(req.Body)
		if err != nil || !strings.Contains(file, `\`) && string(got) != file {
			t.Fatalf("%q became %q, %v", file, got, err)
		}
	})
}
