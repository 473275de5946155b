package dialect

import (
	"errors"
	"io"
	"maps"

	"github.com/assaydb/assay/ingest/csvscan"
	"github.com/assaydb/assay/ingest/jsonscan"
)

// ErrOtherKeys ends a scan under Config.GuessKeys. The file must be examined without that guess.
var ErrOtherKeys = errors.New("the keys of the file differ from those of its head")

// keysOf returns the keys that a scanner has seen, and whether each holds documents.
func keysOf(s *jsonscan.Scanner) (keys []string, documents map[string]bool) {
	keys, documents = s.Keys(), map[string]bool{}
	for i, key := range keys {
		documents[key] = s.IsNested(i)
	}
	return keys, documents
}

// guessKeys scans the head as a first pass would, and lets the file be read as if that had been all of it. It returns
// nil if the head has no key.
func (f *File) guessKeys(cfg jsonscan.Config) (keys []string) {
	head := jsonscan.New(headReader(f.head, f.whole), cfg)
	var ch csvscan.Chunk
	err := head.Next(&ch)
	for err == nil {
		err = head.Next(&ch)
	}
	if len(head.Keys()) == 0 || err != io.EOF && !errors.Is(err, ErrEndOfHead) {
		return nil
	}
	keys, f.documents = keysOf(head)
	f.isGuessed = true
	return keys
}

// guessChecker scans JSON Lines for as long as a first pass would find the keys and documents that were guessed.
type guessChecker struct {
	*jsonscan.Scanner
	documents map[string]bool
}

// Next implements Scanner.
func (g guessChecker) Next(ch *csvscan.Chunk) error {
	err := g.Scanner.Next(ch)
	isWrong := g.Width() != len(g.documents) || g.RefusedNested() // a first pass would have counted that value
	if err == io.EOF && !isWrong {
		_, documents := keysOf(g.Scanner)
		isWrong = !maps.Equal(documents, g.documents)
	}
	if isWrong {
		return ErrOtherKeys
	}
	return err
}
