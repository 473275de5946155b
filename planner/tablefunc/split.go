package tablefunc

import (
	"bytes"
	"unicode/utf8"

	"github.com/assaydb/assay/storage/batch"
)

// splitter yields the parts of a text. As in DuckDB, an empty delimiter gives its characters, a NULL delimiter the
// whole text, and an empty text one empty part.
type splitter struct {
	rest, delimiter, part []byte
	whole, more           bool
}

func (s *splitter) Start(args []*batch.Vector, row int) error {
	s.more, s.whole = !args[0].IsNull(row), args[1].IsNull(row)
	if s.more {
		s.rest = args[0].Bytes(row)
	}
	if !s.whole {
		s.delimiter = args[1].Bytes(row)
	}
	return nil
}

func (s *splitter) Next() (bool, error) {
	switch {
	case !s.more:
		return false, nil
	case s.whole:
		s.part, s.more = s.rest, false
	case len(s.delimiter) == 0:
		_, size := utf8.DecodeRune(s.rest)
		s.part, s.rest = s.rest[:size], s.rest[size:]
		s.more = len(s.rest) > 0
	default:
		s.part, s.rest, s.more = bytes.Cut(s.rest, s.delimiter)
	}
	return true, nil
}

func (s *splitter) Write(out []*batch.Builder) { out[0].Bytes(s.part) }
