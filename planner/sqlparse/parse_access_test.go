package sqlparse_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner/sqlparse"
	"github.com/assaydb/assay/storage/errs"
)

var accessStatements = []string{
	`CREATE USER IF NOT EXISTS 'a' @ '10.%' IDENTIFIED BY 'canary' , b DEFAULT ROLE r ATTRIBUTE '{"a":[1]}'`,
	"ALTER USER a ATTRIBUTE s = ( 'x' , - 1 ) WITH MAX_ROWS_PER_HOUR 1 NETWORKS ( '::1' ) ACCOUNT LOCK",
	"SET PASSWORD FOR a = ? REPLACE 'canary'",
	"GRANT SELECT ( a , `b` ) , CREATE , DROP , ALTER ON assay . t FOR SOURCE 'H1' TO a , b",
	"REVOKE ALL PRIVILEGES , GRANT OPTION FROM a",
	"CREATE OR REPLACE ROW POLICY p ON t TO ALL EXCEPT a USING ( a IN ( 1 , 2 ) AND b = USER_ATTRIBUTE ( 'b' ) )",
	"CREATE MASK m ON t ( a ) USING FIRST ( 3 ) TO a",
	"EXPLAIN ACCESS FOR CURRENT_USER ( ) ON t",
	"CREATE USER a WITH PASSWORD 'canary' IN ROLE r",
	"GRANT ROLE r , role TO USER a , user",
	"SHOW ROW POLICIES ON t",
}

// checkAccessText requires a tree or a classified error that does not quote what Redact removes.
func checkAccessText(t *testing.T, text string) {
	stmt, err := sqlparse.Parse(text)
	e, redacted := errs.As(err), strings.ToValidUTF8(sqlparse.Redact(text), "") // as in an excerpt
	switch {
	case err == nil && stmt != nil:
	case e == nil || e.Kind == errs.Internal:
		t.Fatalf("%q: %v", text, err)
	case strings.Contains(fmt.Sprint(e, e.SQL), "canary") && !strings.Contains(redacted, "canary"):
		t.Fatalf("%q: %v at %v", text, e, e.SQL)
	}
}

func TestDamagedAccessStatements(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	vocabulary := strings.Fields(strings.Join(accessStatements, " "))
	for _, text := range accessStatements {
		if _, err := sqlparse.Parse(text); err != nil {
			t.Fatalf("%s: %v", text, err)
		}
		for range 1000 {
			words := strings.Fields(text)
			at := r.IntN(len(words))
			words = slices.Replace(words, at, at+r.IntN(2), vocabulary[r.IntN(len(vocabulary))])
			checkAccessText(t, strings.Join(words, " "))
			checkAccessText(t, strings.Join(words[:at+1], " "))
		}
	}
}

func FuzzAccessStatements(f *testing.F) {
	for _, text := range accessStatements {
		f.Add(text)
	}
	f.Fuzz(checkAccessText)
}
