// Package timefmt parses and formats dates and times. SQL functions and CSV loads share it, so a specifier means the
// same in both.
//
// Formats use MySQL's specifiers, plus [ExtraSpecs] for fields that MySQL lacks; a [Dialect] translates the patterns of
// other engines into them. [Parse] reads text into a [Clock], and [AppendFormat] writes it. A [Pattern] is a format
// validated for loads. A [Zone] converts between wall clock times and instants.
//
// Days count from 1970-01-01, and times are in microseconds. The package starts no goroutines.
package timefmt
