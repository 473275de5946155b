package permissions_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/raft/saved"
)

func TestNewOwnerDoesNotInheritThePast(t *testing.T) {
	db := openLabs(t)
	db.must("CREATE USER sam DEFAULT ROLE steward", "CREATE MASK ON labs (patient) TO sam USING NULL",
		"CREATE MATERIALIZED VIEW m AS SELECT patient FROM labs")
	at := time.Now().UTC()
	db.must("ALTER MATERIALIZED VIEW m OWNER TO sam")

	for _, past := range []planner.Request{
		{SQL: "SELECT * FROM m", AtTime: at},
		{SQL: "SELECT * FROM m FOR TIMESTAMP AS OF :at", Params: map[string]any{"at": at}},
	} {
		for user, sees := range map[string]bool{"token": true, "sam": false} {
			if text, _, err := db.query(db.as(user), &past); strings.Contains(text, "Adler") != sees {
				t.Errorf("%s: %s reads %q, %v", past.SQL, user, text, err)
			}
		}
	}
}

func TestMaterializedViewIsReplacedOnCondition(t *testing.T) {
	db := openLabs(t)
	db.must("CREATE MATERIALIZED VIEW m AS SELECT 0 n")
	tag, _ := db.node.Catalog().Snapshot().ETag(catalog.Address{Name: "m"})
	db.must("REFRESH MATERIALIZED VIEW m") // new rows are no new version

	outcomes := make([]error, 4)
	var writers sync.WaitGroup
	for i := range outcomes {
		req := &planner.Request{SQL: fmt.Sprintf("CREATE OR REPLACE MATERIALIZED VIEW m AS SELECT %d n", i+1)}
		req.IfMatch = tag
		writers.Go(func() { _, _, outcomes[i] = db.query(db.as("token"), req) })
	}
	writers.Wait()
	if won := slices.DeleteFunc(outcomes, saved.PreconditionFailed); len(won) != 1 || won[0] != nil {
		t.Errorf("not refused as outdated: %v", won)
	}
}
