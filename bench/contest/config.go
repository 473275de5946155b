package contest

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/assaydb/assay/bench/datagen"
	"github.com/assaydb/assay/bench/engine"
	"github.com/assaydb/assay/bench/workload"
	"github.com/assaydb/assay/storage/errs"
)

// Config configures a run of one track.
type Config struct {
	Track   string
	Rows    int64   // 0: the track's default
	Scale   float64 // tpch and ssb scale factor; 0: derived from Rows, or 1
	Keys    int64   // distinct keys of track cardinality; 0: two thirds of the rows
	Seed    uint64
	Runs    int
	Threads int
	Queries []string // names; none means all
	Engines []string // names; Assay needs Binary, the rivals Modules
	Without []string // optimizations to time each query without, one at a time
	Cold    bool
	Split   bool // one CSV per hospital and month instead of a single file

	Hospitals Hospitals

	Work     string // scratch directory; data generated with the same settings is reused
	Binary   string // path of the assay executable
	Modules  string // directory of the rivals' node_modules; empty if not installed
	NoRivals string // why Modules is empty
	Flags    []string
	Logf     func(format string, args ...any) // progress
}

// Tracks returns all track names in run order.
func Tracks() []string {
	return []string{
		"same", "own", "wide", "cardinality", "tpch", "ssb", "groupby", "join", "untuned", "untuned-same",
		"patients", sizeTrack, analystTrack, tunedAnalystTrack, hospitalsTrack, "load",
	}
}

// Engines returns all engine names in run order.
func Engines() []string { return []string{workload.Assay, workload.DuckDB, workload.ClickHouse} }

// Check validates the configuration.
func (c *Config) Check() error {
	if !slices.Contains(Tracks(), c.Track) {
		return errs.New(errs.Invalid, "bad-track", "there is no track %q; tracks are %s",
			c.Track, strings.Join(Tracks(), ", "))
	}

	for _, e := range c.Engines {
		if !slices.Contains(Engines(), e) {
			return errs.New(errs.Invalid, "bad-engine", "there is no engine %q; engines are %s",
				e, strings.Join(Engines(), ", "))
		}
	}

	if c.Runs < 1 || c.Threads < 0 || c.Rows < 0 || c.Keys < 0 || !(c.Scale >= 0) {
		return errs.New(errs.Invalid, "bad-number",
			"runs must be at least 1; threads, rows, scale and keys cannot be negative")
	}
	if c.Track == "load" {
		return nil
	}
	if c.Track == hospitalsTrack {
		if err := c.Hospitals.check(); err != nil {
			return err
		}
	}
	_, err := c.selectedQueries()
	return err
}

// selectedQueries returns the queries named in c.Queries, or by default all of the track's.
func (c *Config) selectedQueries() ([]workload.Query, error) {
	all := c.suite().Queries
	if len(c.Queries) == 0 {
		return all, nil
	}

	var out []workload.Query
	for _, name := range c.Queries {
		i := slices.IndexFunc(all, func(q workload.Query) bool { return strings.EqualFold(q.Name, name) })
		if i < 0 {
			return nil, errs.New(errs.NotFound, "no-such-query", "track %s has no query %q", c.Track, name)
		}
		out = append(out, all[i])
	}
	return out, nil
}

// suite returns the track's tables and queries.
func (c *Config) suite() workload.Suite {
	switch c.Track {
	case "wide":
		return workload.Wide()
	case "cardinality":
		return workload.Cardinality()
	case "tpch":
		return workload.TPCH(c.scale())
	case "ssb":
		return workload.SSB()
	case "groupby":
		return workload.GroupBy()
	case "join":
		return workload.Joins()
	case "untuned", "untuned-same":
		return workload.Untuned()
	case "patients":
		return workload.Patients()
	case sizeTrack:
		return workload.SortedResults()
	case analystTrack, tunedAnalystTrack:
		return workload.Analyst(c.Track == tunedAnalystTrack)
	case hospitalsTrack:
		return workload.Hospitals(datagen.LastMonth(c.Hospitals.Months))
	case longData:
		return workload.Vitals()
	}
	return workload.Labs()
}

// scale returns the tpch and ssb scale factor. Scale 1 is six million rows.
func (c *Config) scale() float64 {
	switch {
	case c.Scale > 0:
		return c.Scale
	case c.Rows > 0:
		return float64(c.Rows) / 6e6
	}
	return 1
}

func (c *Config) setDefaults() {
	c.Scale = c.scale()
	if c.Rows == 0 {
		c.Rows = map[string]int64{
			"wide": 1e6, "cardinality": 15e6, "groupby": 10e6, "join": 10e6, "untuned": 8e6, "untuned-same": 8e6,
			"patients": 8e6, sizeTrack: 30e6, analystTrack: 4e6, tunedAnalystTrack: 4e6, hospitalsTrack: 12e6,
		}[c.Track]
	}
	if c.Rows == 0 {
		c.Rows = 2_000_000
	}
	if c.Keys == 0 {
		c.Keys = max(1, c.Rows*2/3)
	}
	if c.Track == "load" {
		c.Flags = append([]string{"--inbox-roots", c.writesDir()}, c.Flags...)
	}
	if c.Track == hospitalsTrack {
		c.Hospitals.Count = cmp.Or(c.Hospitals.Count, max(minHospitals, int(c.Rows/rowsPerHospital)))
		isNoRival := func(name string) bool { return name == workload.Assay || c.Hospitals.skips(stepQuestions) }
		c.Engines = append([]string{workload.Assay}, slices.DeleteFunc(slices.Clone(c.Engines), isNoRival)...)
		c.Flags = append([]string{"--mirror", "file://" + filepath.ToSlash(c.mirrorDir())}, c.Flags...)
	}
}

// newEngines returns the available engines, and the reason each of the rest is missing.
func (c *Config) newEngines() (engines []engine.Engine, missing map[string]string) {
	missing = map[string]string{}
	for _, name := range c.Engines {
		dir := fmt.Sprintf("%s/engines/%s", c.Work, name)
		switch {
		case name == workload.Assay:
			engines = append(engines, &engine.Assay{
				Binary: c.Binary, Dir: dir, Threads: c.Threads, Flags: c.Flags, MySQL: c.Track == "load",
			})
		case c.Modules == "":
			missing[name] = c.NoRivals
		case name == workload.DuckDB:
			engines = append(engines, engine.NewDuckDB(c.Modules, dir, c.Threads))
		case name == workload.ClickHouse:
			engines = append(engines, engine.NewClickHouse(c.Modules, dir, c.Threads))
		}
	}
	return engines, missing
}
