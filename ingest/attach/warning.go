package attach

import (
	"fmt"
	"slices"

	"github.com/assaydb/assay/ingest/naming"
	"github.com/assaydb/assay/storage"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/plural"
	"github.com/assaydb/assay/storage/schema"
)

// Warning reports something that makes the table's answers differ from what its owner may expect.
type Warning struct {
	Code, Message string
}

// concern is a kind of Warning. Its message has one verb, for the list of what it applies to.
type concern struct{ code, message string }

var (
	noTimeZone = concern{
		code: "no-time-zone",
		message: "the times in %s have no zone and are read as UTC, so they shift for readers in any other; " +
			"name their zone with time_zone (--tz)",
	}
	hasNanoseconds = concern{
		code:    "unreadable-column",
		message: "queries fail on the digits below a microsecond in %s; drop them with subseconds (--subseconds cut)",
	}
	hasBytes = concern{
		code:    "unreadable-column",
		message: "queries fail on the bytes in %s that are not UTF-8; read them as hexadecimal digits with hex (--hex)",
	}
	renamed = concern{
		code:    "column-renamed",
		message: "the files use the name of a virtual column; their own values are in %s",
	}
	keptText = concern{
		code: "partition-text",
		message: "one number is spelled in several ways, as in 1.1 and 1.10, so the values of %s stay text; " +
			"declare the type with partition_types (--partition-type)",
	}
	pinned = concern{
		code: "options-unknown",
		message: "%s was attached before its options were recorded, so it keeps to its present columns; " +
			"attach it again to follow new ones",
	}
	missing = concern{code: "columns-differ", message: "some files lack %s, and give NULL there"}
	notMet  = concern{code: "unknown-column", message: "exclude or columns names what no file has: %s"}
	changed = concern{code: "columns-changed", message: "the table's columns have changed: %s"}
)

// concerns collects what each concern applies to, in the order in which it comes up.
type concerns struct {
	order    []concern
	subjects map[concern][]string
}

func (c *concerns) add(what concern, subject string) {
	if c.subjects == nil {
		c.subjects = map[concern][]string{}
	}
	if c.subjects[what] == nil {
		c.order = append(c.order, what)
	}
	if !slices.Contains(c.subjects[what], subject) {
		c.subjects[what] = append(c.subjects[what], subject)
	}
}

func (c *concerns) warnings() (all []Warning) {
	for _, what := range c.order {
		all = append(all, Warning{what.code, fmt.Sprintf(what.message, abridged(c.subjects[what]))})
	}
	return all
}

// maxNamed keeps a warning short enough for an HTTP header.
const maxNamed = 10

func abridged(list []string) string { return naming.AbridgeTo(maxNamed, list) }

// compare reports how the columns of a table differ from those that it had.
func (c *concerns) compare(old, def *schema.Table) {
	for _, now := range def.Columns {
		if i := old.Column(now.Name); i < 0 {
			c.add(changed, now.Name+" is new")
		} else if old.Columns[i].Type != now.Type {
			c.add(changed, fmt.Sprintf("%s is now %s", now.Name, now.Type))
		}
	}
	for _, was := range old.Columns {
		if def.Column(was.Name) < 0 {
			c.add(changed, was.Name+" is gone")
		}
	}
}

// missed describes the files that were left out although they may have rows.
func missed(files []storage.LeftOut) (list []string) {
	for _, f := range files {
		if f.Reason != storage.ReasonBookkeeping {
			list = append(list, fmt.Sprintf("%q (%s)", f.Path, f.Reason))
		}
	}
	return list
}

func warnOfLeftOut(files []storage.LeftOut) []Warning {
	list := missed(files)
	if len(list) == 0 {
		return nil
	}
	return []Warning{{
		Code:    "files-left-out",
		Message: fmt.Sprintf("left out %s: %s", plural.Count(len(list), "file"), abridged(list)),
	}}
}

func errNoFiles(location string, leftOut []storage.LeftOut) error {
	list := missed(leftOut)
	if len(list) == 0 {
		return errs.New(errs.NotFound, "no-files", "there are no Parquet files at %s", location)
	}
	return errs.New(errs.Meaning, "no-parquet-files", "there are no Parquet files at %s, only %s",
		location, abridged(list)).
		WithHint("have the table written as Parquet, in Trino WITH (format = 'PARQUET'); load text files instead")
}
