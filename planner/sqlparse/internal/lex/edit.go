package lex

import "strings"

// Edit is the text to insert around a token, or in place of it.
type Edit struct {
	Before, After []string // prefixes are emitted in reverse, so later wrappers end up outermost
	Replacement   string
	Replaced      bool
}

// mapping ties a range of the rewritten text to the source range that it copies or replaces.
type mapping struct {
	to     int // end offset in the rewritten text
	start  int // start offset in the source
	end    int
	copied bool
}

// textBuilder assembles the rewritten text and its source map.
type textBuilder struct {
	strings.Builder
	text     string
	mappings []mapping
	consumed int // source bytes consumed so far
}

func (w *textBuilder) copyTo(to int) {
	if to > w.consumed {
		w.WriteString(w.text[w.consumed:to])
		w.mappings = append(w.mappings, mapping{w.Len(), w.consumed, to, true})
	}
	w.consumed = to
}

func (w *textBuilder) emit(t Token, text string) {
	w.WriteString(" " + text + " ")
	w.mappings = append(w.mappings, mapping{w.Len(), t.Start, t.End, false})
}

// Apply applies edits, keyed by token index, and rescans the result. The new tokens keep their source positions.
func (s *Source) Apply(edits map[int]*Edit) error {
	if len(edits) == 0 && !s.hasUnicodeSpace {
		return nil
	}

	w := &textBuilder{text: s.withoutDashComments()}
	for i, t := range s.Tokens {
		if s.hasUnicodeSpace {
			w.emit(t, "")
			w.consumed = t.Start
		}

		e := edits[i]
		if e == nil {
			w.copyTo(t.End)
			continue
		}

		w.copyTo(t.Start)
		for k := len(e.Before) - 1; k >= 0; k-- {
			w.emit(t, e.Before[k])
		}

		if e.Replaced {
			w.emit(t, e.Replacement)
			w.consumed = t.End
		}

		w.copyTo(t.End)
		for _, a := range e.After {
			w.emit(t, a)
		}
	}
	return s.rescan(w)
}

// rescan replaces the tokens with those of the rewritten text.
func (s *Source) rescan(w *textBuilder) error {
	r := &Source{Text: w.String(), parser: s.parser}
	if err := r.Tokenize(); err != nil {
		return s.Invalidf(s.Tokens[0].Pos(), "syntax-error", 1064, "syntax error")
	}

	k := 0
	for i, t := range r.Tokens {
		for w.mappings[k].to <= t.Start {
			k++
		}
		p := w.mappings[k]
		r.Tokens[i].rewrittenEnd = t.End
		r.Tokens[i].Start, r.Tokens[i].End = p.start, p.end
		if p.copied {
			shift := p.to - p.end // a copied range is shifted as a whole
			r.Tokens[i].Start, r.Tokens[i].End = t.Start-shift, t.End-shift
		}
	}
	s.Tokens, s.Rewritten = r.Tokens, r.Text
	return nil
}
