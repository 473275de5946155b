package dialect

import (
	"slices"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/finding"
	"github.com/assaydb/assay/storage/plural"
)

// findings counts the irregular records of a pass.
type findings struct {
	empty, repeated        csvscan.Occurrences // removed
	padded, trimmed, split csvscan.Occurrences // repaired
	joined, summaries      csvscan.Occurrences // loaded as they are, but suspect
	unfinished             csvscan.Occurrences // padded, and without a line ending
	guarded                csvscan.Occurrences // formulas behind an apostrophe
	unlabeledTotal         int64               // its line

	badQuotes, otherDelimiter, ragged, wide csvscan.Occurrences // left to be rejected
}

// Findings reports what the Normalizer did, or left undone. The scan must have ended.
func (n *Normalizer) Findings() (r Report) {
	if n.layout == nil {
		return r
	}

	seen := &n.seen
	for _, d := range []struct {
		csvscan.Occurrences
		what, value, override, noun, why string
	}{
		{seen.empty, "filler", "skip", "filler=keep", "line", "skipped %s with delimiters but no value"},
		{seen.repeated, "filler", "skip", "filler=keep", "line", "skipped %s repeating the header or title"},
		{seen.guarded, "types", "auto", "types=text", "formula", "removed the apostrophe that guards %s"},
		{seen.padded, "ragged", "1", "ragged=0", "short record", "the missing last cells of %s are NULL"},
		{seen.trimmed, "ragged", "1", "ragged=0", "record", "ignored the surplus delimiters at the end of %s"},
		{
			seen.split, "quote", "none", "quote=" + n.dialect.Quote, "place",
			"in %s, " + QuotesAsData + ", because the lines between them are complete records",
		},
		{
			seen.joined, "quote", n.dialect.Quote, "quote=none", "place",
			"in %s, quotes join several lines into one record, although the lines look like records themselves",
		},
	} {
		if d.Count > 0 {
			r.decide(d.what, d.value, d.Line+n.baseLine, d.override, d.why, plural.Count(d.Count, d.noun))
		}
	}
	if seen.joined.Count > 0 && !n.usesQuotes { // a stray quote has swallowed rows
		r.doubt(finding.HalfMonth)
	}

	if padded := n.scanner.PaddedQuotes(); padded.Count > 0 && n.dialect.Trim == nil {
		r.decide("padded_quotes", "1", padded.Line+n.baseLine, "trim=0",
			"ignored the spaces around quoted cells in %s", plural.Count(padded.Count, "record"))
	}
	if seen.unlabeledTotal > 0 {
		r.decide("trailer", "0", seen.unlabeledTotal+n.baseLine, "trailer=1",
			"the last record was loaded, although it has only numbers and may hold totals")
		r.doubt(finding.Subtotal)
	}
	if seen.joined.Count == 0 && seen.unlabeledTotal == 0 {
		r.Repairs = slices.Clone(r.Warnings)
	}
	n.warnOf(&r, seen.summaries, finding.Subtotal, "loaded %s resembling a total or a note, which may distort "+
		"sums; remove such lines, or declare trailer= if they end the file")
	n.warnOf(&r, seen.unfinished, finding.HalfMonth,
		"loaded %s with neither its last cells nor a line ending; check that the file is not truncated")

	// These name the options that might load the malformed records.
	n.warnOf(&r, seen.badQuotes, "",
		`unbalanced quotes in %s; declare quote=none if quotes are data, or escape=\ if a backslash escapes them`)
	n.warnOf(&r, seen.otherDelimiter, "",
		"another delimiter in %s; send that part as a file of its own, or declare delimiter=")
	n.warnOf(&r, seen.ragged, "",
		"too few or too many delimiters in %s; declare ragged=1 if only empty cells at the end are affected")
	n.warnOf(&r, seen.wide, "", "more cells than columns in %s; quote cells that contain the delimiter, "+
		"or declare row_names=1 if the first cell has no name")
	return r
}

// warnOf warns of some records, if there are any. Unless kind is empty, the warning is also a finding.
func (n *Normalizer) warnOf(r *Report, o csvscan.Occurrences, kind finding.Kind, format string) {
	if o.Count == 0 {
		return
	}
	r.warn("line %d: "+format, o.Line+n.baseLine, plural.Count(o.Count, "record"))
	if kind != "" {
		r.doubt(kind)
	}
}
