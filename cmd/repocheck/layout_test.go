package repocheck

import (
	"go/parser"
	"go/token"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode/utf8"
)

const module = "github.com/assaydb/assay"

// floors orders the top-level folders: an import must go strictly down or stay within its folder.
var floors = map[string]int{
	"storage": 1, "raft": 2, "planner": 3, "ingest": 3, "node": 4, "http": 5, "bench": 6, "cmd": 7,
}

// innerFloors orders the packages inside each top-level directory, ground floor first. A package imports only from
// lower floors. "." is the directory's own package.
var innerFloors = map[string][]string{
	"storage": {
		"conversion decimal errs failpoint plural priority remedy segment/parquetmeta subject testtier vfs ways wire",
		"panics timezone",
		"calendar errcode prefetch steps storedjson",
		"bytesize durable expr/dfa expr/jsondoc expr/like iceberg loop object schema",
		"batch diskspace rangecache object/s3 segment/compression word",
		"batch/batchtest kernel kernel/intern kernel/narrow kernel/sortkey object/objecttest segment/encoding storagetest",
		"timefmt",
		"kernel/aggregate/accum segment/foreign spreadsheet",
		"expr kernel/aggregate/distinct kernel/aggregate/quantile segment",
		"kernel/aggregate rollup scan",
		". kernel/window",
	},
	"raft": {
		"access/password access/throttle btree catalog/packed jsontypes/measure jsontypes/saved logstore",
		"catalog",
		"catalog/catalogtest consensus groupcommit loss placement tableid tables",
		"platform",
		"measure",
		"access",
		"fhir sources",
		"access/fair access/permit audit erasure usage",
		"pieces saved",
		"settings summary",
		"protection",
	},
	"planner": {
		"person tablefunc",
		"admission fragment logical operator/spill resultcache sessions sqlparse/internal/lex sqlparse/script temporary",
		"bind/doubt bind/quotient completeness lineage lookup operator physical portion sqlparse/internal/bridge system",
		"activity operator/groupkey operator/join sqlparse statistics",
		"bind/diag naming operator/grouping operator/sorting",
		"bind/literal cohort operator/pipeline",
		"bind/function bind/reported decorrelate scatter",
		"bind/units correction",
		"bind",
		"guard",
		"accounts exposure store",
		"materialize release",
		".",
		"dashboard encode endpoint quota",
	},
	"ingest": {
		"finding spread tempfile",
		"csvscan extsort job loadoption pollute queue source stored",
		"convert drift jsonscan lake lifecycle naming parquetscan slots",
		"meaning",
		"coverage dialect retype sink",
		"attach reject rows supersede",
		"renumber",
		"advise exclude infer roster",
		"receipt respell unpack",
		"check profile sourcelist",
		"blueprint write",
		"keys",
		"txn",
		"rewrite",
		". pseudonym",
		"inbox ingesttest upload",
	},
	"node": {
		"checklist comparison dictionary mirror/lakeview notice vitals",
		"backup bootstrap certs compact config covering liveness mirror mirror/ddl rejoin remote repair rollups " +
			"schedule share tiering upkeep",
		"admin erase gossip graft peer remote/remotetest study",
		"awaiting",
		". peer/peertest",
	},
	"http": {
		"api auth/onetime auth/sso limit manual mysql/infile mysql/protocol ui",
		"auth report",
		"client report/status server/jsonschema server/problem server/relay",
		"server/background server/download server/gate server/idempotency",
		"server/trail",
		"mysql server",
	},
	"bench": {
		"datagen growth permissions report rival workload",
		"conformance drive engine",
		"contest hunt scale",
		"forecast",
	},
	"cmd": {
		"assay/internal/cli assay/internal/demo",
		"assay/internal/accesscmd assay/internal/benchcmd assay/internal/definitions assay/internal/studycmd",
		"assay release repocheck testrun",
	},
}

// owners lists who may import each heavy dependency, so that it can be replaced in one folder. Tests are not bound by
// it.
var owners = map[string][]string{
	"github.com/labstack/echo":         {"http/server"},
	"github.com/hashicorp/raft":        {"raft/consensus", "raft/logstore"},
	"go.etcd.io/bbolt":                 {"raft/logstore"},
	"github.com/hashicorp/memberlist":  {"node/gossip"},
	"github.com/parquet-go/parquet-go": {"storage/segment", "ingest/lake"},
	"vitess.io/vitess":                 {"planner/sqlparse"},
	"github.com/aws/aws-sdk-go-v2":     {"storage/object/s3"},
	"github.com/aws/smithy-go":         {"storage/object/s3"},
	"github.com/apache/arrow":          {"planner/encode"},
	"github.com/twmb/avro":             {"storage/iceberg"},
	"github.com/coreos/go-oidc":        {"http/auth/sso"},
	"github.com/pquerna/otp":           {"http/auth/onetime"},
	"github.com/boombuler/barcode":     {"http/auth/onetime"},
	"github.com/ccojocar/zxcvbn-go":    {"raft/access/password"},
	"github.com/netresearch/go-cron":   {"node/schedule"},
	"github.com/wneessen/go-mail":      {"node/notice"},
	"github.com/spf13/cobra":           {"cmd/assay", "cmd/release"},
	"github.com/prometheus":            {"http/server", "node"},
	"go.yaml.in/yaml":                  {"cmd/assay/internal/definitions"},
	"gonum.org/v1/gonum":               {"storage/expr"},
	"gonum.org/v1/plot":                {"bench/report"},
	"github.com/HdrHistogram":          {"bench/drive"},
	"github.com/yuin/goldmark":         {"http/manual"},
	"github.com/cenkalti/backoff":      {"storage/loop"},
	"simd/archsimd":                    {"storage/kernel"},
}

// source is one parsed Go file.
type source struct {
	path, dir, text string
	test            bool
	imports         []string
}

// sources parses the files itself: a test that ran the go command would be cached and miss a new violation.
func sources(t *testing.T) []source {
	t.Helper()
	var out []source
	for name, text := range Files(t, ".go") {
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ImportsOnly)
		if err != nil {
			t.Fatal(err)
		}

		s := source{path: name, dir: path.Dir(name), text: text, test: strings.HasSuffix(name, "_test.go")}
		for _, im := range file.Imports {
			s.imports = append(s.imports, strings.Trim(im.Path.Value, `"`))
		}
		out = append(out, s)
	}
	return out
}

// innerFloor returns a package's index in innerFloors, or -1.
func innerFloor(dir string) int {
	first, rest, _ := strings.Cut(dir, "/")
	return slices.IndexFunc(innerFloors[first], func(floor string) bool {
		return slices.Contains(strings.Fields(floor), path.Clean(rest))
	})
}

func top(dir string) string { first, _, _ := strings.Cut(dir, "/"); return first }

func TestLayoutImportFloors(t *testing.T) {
	all, exists := sources(t), map[string]bool{}
	for _, s := range all {
		exists[s.dir] = true
	}

	for _, s := range all {
		for _, im := range s.imports {
			dir, ok := strings.CutPrefix(im, module+"/")
			if !ok || dir == s.dir {
				continue
			}

			if !exists[dir] {
				t.Errorf("%s imports %s, which does not exist", s.path, dir)
			}

			from, to := top(s.dir), top(dir)
			if floors[to] == 0 {
				t.Errorf("%s imports %s, which lies outside the fixed top level", s.path, dir)
			}
			if from != to && floors[from] <= floors[to] {
				t.Errorf("%s imports %s: %s stands on floor %d, %s on %d; imports go strictly down",
					s.path, dir, from, floors[from], to, floors[to])
			}
			if !s.test && from == to && (innerFloor(dir) < 0 || innerFloor(dir) >= innerFloor(s.dir)) {
				t.Errorf("%s imports %s, which innerFloors does not list below it", s.path, dir)
			}
		}
	}
}

func TestLayoutDependencyOwners(t *testing.T) {
	for _, s := range sources(t) {
		if s.test {
			continue
		}
		for _, im := range s.imports {
			for dep, allowed := range owners {
				if im != dep && !strings.HasPrefix(im, dep+"/") {
					continue
				}
				if !slices.ContainsFunc(allowed, func(dir string) bool {
					return s.dir == dir || strings.HasPrefix(s.dir, dir+"/")
				}) {
					t.Errorf("%s imports %s, which belongs to %s alone", s.path, im, strings.Join(allowed, ", "))
				}
			}
			if im == "C" {
				t.Errorf("%s uses cgo, which the product does not", s.path)
			}
		}
	}
}

// clientDependencies is all that a program gets by importing http/client, beside the standard library.
var clientDependencies = []string{
	"http/api", "raft/jsontypes/measure", "raft/jsontypes/saved",
	"storage/decimal", "storage/errs", "storage/loop", "storage/schema", "storage/storedjson", "storage/subject",
	"github.com/cenkalti/backoff/v7", "github.com/zeebo/xxh3", "golang.org/x/text/unicode/norm",
}

func TestLayoutClientImportsNoServer(t *testing.T) {
	for _, s := range productSources(t) {
		if s.dir != "http/client" && !slices.Contains(clientDependencies, s.dir) {
			continue
		}
		for _, im := range s.imports {
			isStandard := !strings.Contains(top(im), ".")
			if !isStandard && !slices.Contains(clientDependencies, strings.TrimPrefix(im, module+"/")) {
				t.Errorf("%s imports %s, which every user of http/client would have to compile", s.path, im)
			}
		}
	}
}

// TestLayoutTopLevel keeps the fixed set of top-level entries.
func TestLayoutTopLevel(t *testing.T) {
	allowed := []string{
		"cmd", "node", "raft", "planner", "storage", "ingest", "http", "bench", "go.mod", "go.sum",
		"Makefile", "README.md",
		"LICENSE", "doc.go", "deploy", "docs", "bin", "dist", "demo-data",
	}
	entries, err := os.ReadDir(Root)
	if err != nil {
		t.Fatal(err)
	}

	for _, e := range entries {
		if !strings.HasPrefix(e.Name(), ".") && !slices.Contains(allowed, e.Name()) {
			t.Errorf("%s is not part of the top level", e.Name())
		}
	}
}

// maxColumns is the line width of code other than tests.
const maxColumns = 120

func productSources(t *testing.T) []source {
	t.Helper()
	return slices.DeleteFunc(sources(t), func(s source) bool { return s.test })
}

// A line may be too wide only if it holds a string literal or URL that would not fit on a line of its own.
func TestLayoutLineWidth(t *testing.T) {
	unbreakable := regexp.MustCompile("`[^`]*`" + `|"(?:[^"\\]|\\.)*"|https?://\S+`)
	width := func(s string) int { return utf8.RuneCountInString(s) + 3*strings.Count(s, "\t") }

	for _, s := range productSources(t) {
		for i, line := range strings.Split(s.text, "\n") {
			if width(line) <= maxColumns {
				continue
			}

			indent := width(line) - width(strings.TrimLeft(line, "\t"))
			cannotFit := func(text string) bool { return indent+width("\t"+text+",") > maxColumns }
			if !slices.ContainsFunc(unbreakable.FindAllString(line, -1), cannotFit) {
				t.Errorf("%s:%d is %d columns wide, limit %d (a tab counts as 4)", s.path, i+1, width(line), maxColumns)
			}
		}
	}
}

// A reader that drops the error of decoding takes a damaged record for an absent one.
func TestLayoutNoDecodingErrorIsDropped(t *testing.T) {
	dropped := regexp.MustCompile(`(?m)^\s*(_ = )?(json\.Unmarshal|storedjson\.Decode)\(.*\)( //.*)?$|` +
		`json\.Unmarshal\(\[\]byte\((body|record|\w+\.Body)\), \S+\) [!=]= nil`)
	validatedBefore := []string{
		"ingest/exclude/lines.go", "planner/encode/result.go", "storage/expr/jsondoc/scan.go",
		"storage/schema/json_traits.go",
	}
	for _, s := range productSources(t) {
		if !strings.Contains(s.text, "json.") || slices.Contains(validatedBefore, s.path) {
			continue
		}
		for _, line := range dropped.FindAllString(s.text, -1) {
			t.Errorf("%s must handle the error of storedjson.Decode: %s", s.path, strings.TrimSpace(line))
		}
	}
}

// TestLayoutOneWriter keeps the drafting and the committing of rows in one package each.
func TestLayoutOneWriter(t *testing.T) {
	for call, allowed := range map[string][]string{
		"Store.Begin(":       {"ingest/write"},
		"Catalog.Propose(":   {"ingest/txn"},
		"catalog.Supersede{": {"ingest/txn"},
	} {
		for _, s := range productSources(t) {
			if top(s.dir) == "ingest" && strings.Contains(s.text, call) && !slices.Contains(allowed, s.dir) {
				t.Errorf("%s has %s, which belongs to %s", s.path, call, allowed[0])
			}
		}
	}
}
