package loadoption

// The values of an option that is on or off.
var (
	oneOrZero   = []string{"1", "0"}
	trueOrFalse = []string{"true", "false"}
)

var table = []Option{
	{
		Name: "source", Group: Delivery, Example: "H0042",
		Meaning: "the sender of the data, usually a hospital's code",
	},
	{
		Name: "period", Group: Delivery, Example: "2025-01",
		Meaning: "the month, quarter, year, week or day that the file covers",
	},
	{
		Name: "mode", Group: Delivery, Values: []string{"replace", "append"},
		Default: "a corrected file replaces its slot, and any other waits",
		Meaning: "whether the file replaces what its slot holds, or is added to it",
	},
	{
		Name: "dry_run", Group: Delivery, Values: oneOrZero, Aliases: trueOrFalse,
		Meaning: "check the file and give the receipt or the error, but store nothing",
	},
	{
		Name: "force", Group: Delivery, Values: oneOrZero, Aliases: trueOrFalse,
		Meaning: "load a file that a newer one has replaced, or that is live in another period",
	},
	{
		Name: "exports", Group: Delivery, Values: []string{"periodic", "rolling", "cumulative"},
		Default: "as the source's record says",
		Meaning: "whether the source's files hold one period each, or repeat earlier ones; it is remembered, and " +
			"repeating needs a key",
	},
	{
		Name: "reference", Group: Delivery, Values: oneOrZero, Aliases: trueOrFalse,
		Meaning: "make a new table a reference table, such as a list of codes",
	},
	{
		Name: "ack", Group: Delivery, Values: []string{"local", "quorum", "mirror"},
		Default: "quorum in a cluster, else mirror if that is outside the data directory",
		Meaning: "where the rows must be before the receipt is sent: on this node, on two nodes, or in the mirror",
	},
	{
		Name: "filename", Group: Delivery, Example: "labs.csv",
		Meaning: "the name of the file, for the receipt and for finding its period",
	},
	{
		Name: "spool", Group: Delivery, Values: oneOrZero, Aliases: trueOrFalse,
		Meaning: "examine the whole file before converting any of it",
	},

	{
		Name: "on_bad_row", Group: Rejects, Values: []string{"reject_row", "reject_file"}, Default: "reject_row",
		Meaning: "whether a faulty record is set aside, or refuses the whole file",
	},
	{
		Name: "max_rejects", Group: Rejects, Example: "0.1%", Default: "1%, or 3 in a small file",
		Meaning: "the percentage or number of records that may be rejected; beyond it, nothing is loaded",
	},
	{
		Name: "amends", Group: Rejects, Example: "0194f3a2-7c1e-7b30-9d42-5e6f708192a3",
		Meaning: "the ID of the delivery whose rejected lines this file corrects",
	},

	{
		Name: "columns", Group: Columns, Example: "PatNr:patient_id|Note:", Default: "read from the file",
		Meaning: "the column that each heading fills; an empty name leaves it out",
	},
	{
		Name: "remember", Group: Columns, Values: oneOrZero, Aliases: trueOrFalse,
		Meaning: "remember the given columns even if they change the meaning of a column's own name",
	},
	{
		Name: "template", Group: Columns, Example: "zip:VARCHAR,value:DECIMAL(9,2)",
		Meaning: "for a new table, the types of some columns, or the name of a table to copy",
	},
	{
		Name: "source_column", Group: Columns, Example: "hospital",
		Meaning: "a column to fill with the source",
	},
	{
		Name: "period_column", Group: Columns, Example: "month",
		Meaning: "a column to fill with the period; a DATE gets its first day",
	},
	{
		Name: "missing_key", Group: Columns, Values: []string{"refuse", "generate"},
		Default: "generate, unless the source's last file had them",
		Meaning: "whether a file without the table's result numbers is refused, or each row gets a key of its own, " +
			"which no later file can amend; it is remembered",
	},

	{
		Name: "format", Group: Layout, Values: []string{"csv", "jsonl", "parquet", "xlsx", "zip"},
		Aliases: []string{"auto", "ndjson", "jsonlines"},
		Default: "detected",
		Meaning: "the format of the file",
	},
	{
		Name: "preset", Group: Layout, Values: []string{"fhir", "none"}, Default: "detected for a table of results",
		Meaning: "whether JSON Lines are read as FHIR Observations, with one result in each line",
	},
	{
		Name: "fhir_base", Group: Layout, Example: "https://host/r4", Default: "the only one that the source names",
		Meaning: "the FHIR server to which the source's relative references lead, or the word none",
	},
	{
		Name: "fhir_contained", Group: Layout, Values: []string{"identifier", "id"}, Default: "identifier",
		Meaning: "what tells the patients apart that FHIR Observations contain",
	},
	{
		Name: "fhir_system", Group: Layout, Example: "urn:oid:1.2.3", Default: "the source's, or the only one",
		Meaning: "the system of the FHIR identifiers that are the source's patient numbers, or the word none",
	},
	{
		Name: "fhir_earlier", Group: Layout, Values: []string{"keep", "ignore"}, Default: "keep, or asked if in doubt",
		Meaning: "whether patients whom earlier files have stored under an identifier of another system keep that",
	},
	{
		Name: "encoding", Group: Layout, Example: "windows-1250", Default: "UTF-8, or else the source's",
		Meaning: "the character set or code page of a text file",
	},
	{
		Name: "member", Group: Layout, Example: "*.csv",
		Meaning: "the file in a ZIP archive, by name or glob",
	},
	{
		Name: "sheet", Group: Layout, Example: "Results", Default: "the first with data",
		Meaning: "the sheet of a workbook, by name, number or glob",
	},
	{
		Name: "delimiter", Group: Layout, Example: ";", Default: "detected",
		Meaning: "the ASCII character between cells, or the word tab",
	},
	{
		Name: "quote", Group: Layout, Example: "'", Default: "detected",
		Meaning: "the ASCII character around quoted cells, or the word none",
	},
	{
		Name: "escape", Group: Layout, Example: "\\", Default: "detected",
		Meaning: "how a quote inside a quoted cell is written: \"\" for doubled, or a backslash",
	},
	{
		Name: "backslashes", Group: Layout, Values: oneOrZero, Aliases: trueOrFalse, Default: "detected",
		Meaning: "read \\N as NULL, and \\t, \\n and \\r as tab and line ends",
	},
	{
		Name: "header", Group: Layout, Values: oneOrZero, Aliases: trueOrFalse, Default: "detected",
		Meaning: "whether the first record holds the headings",
	},
	{
		Name: "header_rows", Group: Layout, Example: "2", Default: "detected",
		Meaning: "the number of rows in the header, up to 20; those that are not joined are skipped",
	},
	{
		Name: "header_join", Group: Layout, Example: "2", Default: "detected",
		Meaning: "the number of header rows whose names are joined, as when groups stand above the headings",
	},
	{
		Name: "skip", Group: Layout, Example: "3", Default: "detected",
		Meaning: "the number of lines above the header, up to 1,000",
	},
	{
		Name: "trailer", Group: Layout, Example: "1", Default: "detected",
		Meaning: "the number of records at the end that are no data, up to 20",
	},
	{
		Name: "row_names", Group: Layout, Values: oneOrZero, Aliases: trueOrFalse, Default: "detected",
		Meaning: "whether the header lacks a name for the first cell, as R writes it",
	},
	{
		Name: "ragged", Group: Layout, Values: oneOrZero, Aliases: trueOrFalse, Default: "detected",
		Meaning: "whether a record may lack its last cells, or end with surplus delimiters",
	},
	{
		Name: "trim", Group: Layout, Values: oneOrZero, Aliases: trueOrFalse, Default: "detected",
		Meaning: "whether spaces around cells and quotes are ignored",
	},
	{
		Name: "filler", Group: Layout, Values: []string{"skip", "keep"}, Default: "skip",
		Meaning: "what becomes of repeated headers, records without a value, and a sheet's rows of sums",
	},
	{
		Name: "hidden", Group: Layout, Values: []string{"skip", "load"}, Default: "skip",
		Meaning: "what becomes of a sheet's hidden columns that the table or mapping lacks",
	},
	{
		Name: "merged", Group: Layout, Values: []string{"first", "fill"}, Default: "first",
		Meaning: "whether the value of merged cells counts for their first row, or is repeated downwards",
	},

	{
		Name: "types", Group: Cells, Values: []string{"auto", "text"}, Default: "auto",
		Meaning: "whether new columns get the type that fits, or keep their text exactly as written",
	},
	{
		Name: "decimal", Group: Cells, Values: []string{".", ","}, Default: "detected",
		Meaning: "the decimal separator of every column",
	},
	{
		Name: "decimals", Group: Cells, Example: "ph:.|weight:,",
		Meaning: "a decimal separator for each named column",
	},
	{
		Name: "thousands", Group: Cells, Values: []string{".", ",", "'", "_", "space", "none"}, Aliases: []string{" "},
		Default: "detected",
		Meaning: "the thousands separator of every column",
	},
	{
		Name: "places", Group: Cells, Values: []string{"exact", "round"},
		Default: "round in a table that was inferred or created from a sample, otherwise exact",
		Meaning: "whether a number with more than ten decimal places may be rounded, by at most 0.01%",
	},
	{
		Name: "flags", Group: Cells, Values: []string{"keep", "cut"},
		Default: "cut in a table with a measure, otherwise keep",
		Meaning: "whether a number with a flag, such as 5.9 H, counts as a word, or is read without the flag",
	},
	{
		Name: "date_format", Group: Cells, Example: "%d.%m.%Y", Default: "detected",
		Meaning: "the format of dates, as for STR_TO_DATE or strftime, or like DD.MM.YYYY",
	},
	{
		Name: "timestamp_format", Group: Cells, Example: "%d.%m.%Y %H:%i", Default: "detected",
		Meaning: "the format of dates with a time",
	},
	{
		Name: "date_formats", Group: Cells, Example: "born:%d/%m/%y|seen:%Y%m%d",
		Meaning: "a format for each named column",
	},
	{
		Name: "tz", Group: Cells, Example: "Europe/Vienna", Default: "the source's, or else the table's",
		Meaning: "the time zone or offset of times that name none",
	},
	{
		Name: "subseconds", Group: Cells, Values: []string{"refuse", "cut"}, Default: "refuse",
		Meaning: "whether digits below a microsecond reject the record, or are dropped",
	},
	{
		Name: "null", Group: Cells, Example: "NA,-",
		Meaning: "the words that mean NULL, separated by commas",
	},
	{
		Name: "quoted_null", Group: Cells, Values: []string{"none", "words", "all"},
		Default: "none, unless the file quotes everything",
		Meaning: "which quoted cells are NULL in a text column: none, the words for NULL, or those and the empty " +
			"cell",
	},
	{
		Name: "odd_cells", Group: Cells, Values: []string{"check", "keep"}, Default: "check",
		Meaning: "whether words in a column of numbers or dates are rejected if they suggest a misread file, or are" +
			" always stored in its text companion",
	},

	{
		Name: "split", Group: Split, Values: []string{"month", "quarter", "year", "week", "day"},
		Meaning: "load one delivery for each period of this length, found in names or in the rows' dates",
	},
	{
		Name: "split_column", Group: Split, Example: "taken",
		Meaning: "with split: divide all rows by the dates of this column, whatever the names say",
	},
	{
		Name: "periods", Group: Split, Example: "a.csv:2025-01|old.csv:",
		Meaning: "with split: the period of each named part; an empty one leaves it out",
	},
	{
		Name: "replace", Group: Split, Example: "2025-01,2025-02",
		Meaning: "with split: the periods whose deliveries may be replaced",
	},
	{
		Name: "append", Group: Split, Example: "2025-03",
		Meaning: "with split: the periods to which their rows are added",
	},

	{
		Name: "pattern", Group: Route, Example: "{source}/{period}.csv*",
		Meaning: "in a direct load: where the end of each file's path has the source and the period",
	},
	{
		Name: "table", Group: Route, Example: "labs",
		Meaning: "in the commit of a resumable upload: the table to load into",
	},
	{
		Name: "after_uploads", Group: Route, Example: "ID,ID",
		Meaning: "in the dry run of a resumable upload with split: uploads that have had a dry run on the same " +
			"node, with whose earlier periods it is compared too",
	},
}
