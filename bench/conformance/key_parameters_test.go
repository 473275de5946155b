package conformance_test

import (
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/errs"
)

// No cache of responses takes part here, as after a restart or on another node.
func TestAKeyMeansTheSameParameters(t *testing.T) {
	a, err := conformance.StartAssay(t.Context(), t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()

	for _, sql := range []string{
		"CREATE TABLE t AS SELECT CONCAT(:p, '') AS a", "INSERT INTO t VALUES (:p)",
		"UPDATE t SET a = 'y' WHERE a = :p", "DELETE FROM t WHERE a > :p",
	} {
		for i, c := range []struct {
			value any
			zone  string
		}{{"x", ""}, {"x", "UTC"}, {"w", ""}, {nil, ""}, {"x", "Asia/Tokyo"}} {
			req := &planner.Request{SQL: sql, Key: sql, Params: map[string]any{"p": c.value}, Zone: c.zone}
			_, _, err := a.Ask(t.Context(), req)
			refused := errs.As(err) != nil && errs.As(err).Code == "idempotency-key-reused"
			if i < 2 && err != nil || i >= 2 && !refused {
				t.Errorf("%s with %v: %v", sql, c, err)
			}
		}
	}
}
