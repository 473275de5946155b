// Package csvscan splits CSV into records and fields. It is unaware of types and charsets.
//
// A Scanner fills Chunks. A Chunk owns its bytes and holds whole records; fields are offsets into them, so nothing is
// allocated per record and a chunk can be handed to another goroutine while the scanner fills the next. A Scanner
// belongs to one goroutine. The readers of other formats fill Chunks too, and that of Parquet gives each field a
// [Column].
//
// The rules (following RFC 4180 where it applies):
//   - LF, CRLF and a lone CR each end a record outside quotes. A line of no bytes is blank: counted, not a record
//     (but see Dialect.EmptyRecords).
//   - A field is quoted when its first byte is the quote. Inside, a doubled quote (or an escaped one) is a quote, and
//     everything else is data. After the closing quote only a delimiter or a line end may follow; anything else is
//     FaultStrayQuote, and the rejected span runs to the end of the line containing the stray byte.
//   - A quote elsewhere in an unquoted field is data.
//   - A quoted field that never closes, or not within the record limit, is FaultUnclosedQuote: the record's first line
//     alone is rejected and scanning resumes after it, so a broken quote never swallows other records.
//   - A line longer than the record limit is FaultTooLong; its beginning is kept and the rest of the line skipped.
//
// Dialect.PaddedQuotes, Dialect.EOFMark and Scanner.SplitWhen relax these rules for writers that do not follow them.
//
// Every input byte belongs to exactly one record span (line end included) or blank line, however the input is cut into
// reads.
package csvscan
