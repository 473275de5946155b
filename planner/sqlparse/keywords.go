package sqlparse

import (
	"strings"

	vt "vitess.io/vitess/go/vt/sqlparser"

	"github.com/assaydb/assay/planner/sqlparse/internal/lex"
)

// Keywords returns the grammar's keywords, and for each whether it is reserved and should be quoted as a name.
func Keywords() map[string]bool {
	const maxTokens = 2000 // the grammar numbers its tokens around LEX_ERROR but does not export their count

	words := map[string]bool{}
	for id := vt.LEX_ERROR - maxTokens; id < vt.LEX_ERROR+maxTokens; id++ {
		word := strings.ToUpper(vt.KeywordString(id))
		if !lex.IsWord(word) || word[0] == '_' {
			continue
		}

		s, err := lex.NewSource("", Options{})
		if err == nil {
			s.Rewritten = "SELECT 1 FROM t AS " + word
			_, err = s.RunGrammar()
		}
		words[word] = err != nil
	}
	return words
}
