package conformance_test

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/assaydb/assay/bench/conformance"
	"github.com/assaydb/assay/node/remote/remotetest"
	"github.com/assaydb/assay/planner"
	"github.com/assaydb/assay/storage/testtier"
)

var fill = flag.Bool("fill", false, "write the answers of the oracles into the scripts that lack them")

// scriptDir holds the SQL scripts. They live beside the planner that they test, but need a whole node to run.
const scriptDir = "../../planner/testdata/sql/"

func scripts(t *testing.T) []*conformance.Script {
	t.Helper()
	paths, err := filepath.Glob(scriptDir + "*.slt")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no scripts: %v", err)
	}

	var out []*conformance.Script
	for _, p := range paths {
		s, err := conformance.ReadScript(p)
		if err != nil {
			t.Fatal(err)
		}
		out = append(out, s)
	}
	return out
}

// TestOracles verifies every script's expected results against its oracle.
func TestOracles(t *testing.T) {
	testtier.Integration(t, "needs MariaDB and DuckDB")
	t.Run("mariadb", func(t *testing.T) {
		m, err := conformance.StartMariaDB(t.TempDir())
		if errors.Is(err, exec.ErrNotFound) {
			t.Skip("MariaDB is not installed")
		} else if err != nil {
			t.Fatal(err)
		}
		defer m.Close()
		runScripts(t, m, "mariadb", scripts(t))
	})
	t.Run("duckdb", func(t *testing.T) {
		d, err := conformance.StartDuckDB("../rival")
		if err != nil {
			t.Skip("DuckDB is not installed (make rivals)")
		}
		runScripts(t, d, "duckdb", scripts(t))
	})
}

func runScripts(t *testing.T, e conformance.Engine, name string, scripts []*conformance.Script) {
	for _, s := range scripts {
		t.Run(filepath.Base(s.Path), func(t *testing.T) {
			if d, ok := e.(*conformance.DuckDB); ok {
				prefetch(t, d, s)
			}
			runScript(t, s, e, name)
			if *fill {
				if err := s.Write(); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

// prefetch runs a whole script in one DuckDB process.
func prefetch(t *testing.T, d *conformance.DuckDB, s *conformance.Script) {
	t.Helper()
	var queries []string
	for _, b := range s.Blocks {
		switch {
		case b.Kind == "table":
			if err := d.Create(t.Context(), b.Table); err != nil {
				t.Fatal(err)
			}
		case b.Kind == "query" && b.SQL != "" && b.Oracle == "duckdb":
			queries = append(queries, b.For("duckdb"))
		}
	}

	if len(queries) > 0 {
		d.Prefetch(t.Context(), queries)
	}
}

// runScript runs all blocks on "assay". Other engines run only the blocks they are the oracle for.
func runScript(t *testing.T, s *conformance.Script, e conformance.Engine, name string) {
	t.Helper()
	ctx := context.Background()
	if a, ok := e.(*conformance.Assay); ok {
		a.ResetSession()
	}

	for _, b := range s.Blocks {
		where := fmt.Sprintf("%s:%d", s.Path, b.Line)
		if b.Kind == "table" {
			if err := e.Create(ctx, b.Table); err != nil {
				t.Fatalf("%s: %s: %v", where, name, err)
			}
			defer e.Drop(ctx, b.Table.Name)
			continue
		}
		if b.SQL == "" || name != "assay" && (b.Oracle != name || b.Kind == "statement") {
			continue
		}

		rows, err := runBlock(t, e, b, name, where)
		if b.Kind == "error" {
			checkRefusal(t, where, name, b, err)
			continue
		}
		if err != nil {
			t.Errorf("%s: %s: %v\n%s", where, name, err, b.For(name))
			continue
		}
		if b.Kind == "statement" {
			continue
		}

		got := conformance.Render(rows, b.Sorted(), slices.Contains(b.Args, "approx"))
		if !b.Filled && *fill && (name != "assay" || b.Oracle == "none") {
			b.Fill(got)
			continue
		}
		if !slices.Equal(got, b.Answer) {
			t.Errorf("%s: %s\n%s\n  got:\n    %s\n  want:\n    %s",
				where, name, b.For(name), strings.Join(got, "\n    "), strings.Join(b.Answer, "\n    "))
		}
	}
}

// runBlock runs one block. Parameters, time zones and warnings apply only to Assay.
func runBlock(t *testing.T, e conformance.Engine, b *conformance.Block, name, where string) ([][]*string, error) {
	t.Helper()
	a, ok := e.(*conformance.Assay)
	if !ok {
		return e.Query(t.Context(), b.For(name))
	}

	req := &planner.Request{SQL: b.SQL, Params: b.Params, Debug: a.Debug}
	for _, arg := range b.Args {
		if zone, ok := strings.CutPrefix(arg, "tz="); ok {
			req.Zone = zone
		}
	}

	rows, warnings, err := a.Ask(t.Context(), req)
	if b.Kind == "statement" && err == nil {
		var codes []string
		for _, w := range warnings {
			codes = append(codes, w.Code)
		}
		if !slices.Equal(codes, b.Args) {
			t.Errorf("%s: warnings %v, want %v", where, codes, b.Args)
		}
	}
	return rows, err
}

func checkRefusal(t *testing.T, where, name string, b *conformance.Block, err error) {
	t.Helper()
	want, convErr := strconv.Atoi(b.Args[0])
	var refused *conformance.Refused
	if convErr != nil || !errors.As(err, &refused) || refused.Errno != want {
		t.Errorf("%s: %s\n%s\n  got %v, want error %s", where, name, b.SQL, err, b.Args[0])
		return
	}
	if name != "assay" {
		return
	}

	if !b.Filled && *fill {
		b.Fill(refused.Diagnostics)
	}
	if b.Filled && !slices.Equal(refused.Diagnostics, b.Answer) {
		t.Errorf("%s:\n%s\n  got:\n    %s\n  want:\n    %s", where, b.SQL, strings.Join(refused.Diagnostics, "\n    "),
			strings.Join(b.Answer, "\n    "))
	}
}

// spread simulates three nodes and sets the group count at which aggregation shuffles.
func spread(t *testing.T, a *conformance.Assay, exchange int64) {
	t.Helper()
	if err := a.Spread(3, 1, t.TempDir()); err != nil {
		t.Fatal(err)
	}
	a.Debug.Exchange = exchange
}

// TestAssay runs every script with optimizations on and off, and on three nodes with and without connection failures.
func TestAssay(t *testing.T) {
	modes := map[string]func(*testing.T, *conformance.Assay){
		"optimised": func(*testing.T, *conformance.Assay) {},
		"plain": func(_ *testing.T, a *conformance.Assay) {
			a.Debug = planner.Debug{NoPrune: true, NoMetadata: true, NoRules: true}
		},
		"cluster":  func(t *testing.T, a *conformance.Assay) { spread(t, a, -1) },
		"exchange": func(t *testing.T, a *conformance.Assay) { spread(t, a, 1) },
		"breaking": func(t *testing.T, a *conformance.Assay) {
			spread(t, a, 1)
			calls := 0
			a.Cluster().Inject(func(string, string) *remotetest.Fault {
				if calls++; calls%5 > 0 {
					return nil
				}
				return &remotetest.Fault{After: int64(calls * 37 % 3000)}
			})
		},
	}
	for name, set := range modes {
		t.Run(name, func(t *testing.T) {
			if name != "optimised" && name != "exchange" {
				testtier.Integration(t, "takes long")
			}
			a, err := conformance.StartAssay(t.Context(), t.TempDir(), nil)
			if err != nil {
				t.Fatal(err)
			}
			defer a.Close()

			set(t, a)
			if name == "optimised" {
				runScripts(t, a, "assay", scripts(t))
			} else {
				runScripts(t, a, "assay", testtier.OneIn(t, 6, scripts(t)))
			}
		})
	}
}

// TestSwitches checks that results do not depend on join reordering, common subplans or eager aggregation.
func TestSwitches(t *testing.T) {
	a, err := conformance.StartAssay(t.Context(), t.TempDir(), nil)
	if err != nil {
		t.Fatal(err)
	}
	defer a.Close()

	for off, d := range map[string]planner.Debug{
		"order": {NoReorder: true}, "sharing": {NoShare: true}, "eager": {NoEager: true},
	} {
		a.Debug = d
		for _, s := range scripts(t) {
			if name := filepath.Base(s.Path); slices.Contains([]string{
				"join.slt", "subquery.slt", "outer.slt", "setops.slt", "shared.slt", "eager.slt",
			}, name) {
				t.Run(off+"/"+name, func(t *testing.T) { runScript(t, s, a, "assay") })
			}
		}
	}
}
