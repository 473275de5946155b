package sqlparse

import "strings"

// edit is the text to insert around a token, or in place of it.
type edit struct {
	before, after []string // prefixes are emitted in reverse, so later wrappers end up outermost
	replacement   string
	replaced      bool
}

func (b *bridge) editAt(i int) *edit {
	e := b.edits[i]
	if e == nil {
		e = &edit{}
		b.edits[i] = e
	}
	return e
}

func (b *bridge) insertBefore(i int, text string) {
	b.editAt(i).before = append(b.editAt(i).before, text)
}
func (b *bridge) insertAfter(i int, text string) { b.editAt(i).after = append(b.editAt(i).after, text) }

func (b *bridge) replace(i int, text string) {
	e := b.editAt(i)
	e.replacement, e.replaced = text, true
}

// drop removes tokens [from, to].
func (b *bridge) drop(from, to int) {
	for i := from; i <= to; i++ {
		b.replace(i, "")
	}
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

func (w *textBuilder) emit(t token, text string) {
	w.WriteString(" " + text + " ")
	w.mappings = append(w.mappings, mapping{w.Len(), t.start, t.end, false})
}

// apply applies edits, keyed by token index, and rescans the result. The new tokens keep their source positions.
func (s *Source) Apply(edits map[int]*edit) error {
	if len(edits) == 0 && !s.hasUnicodeSpace {
		return nil
	}
	w := &textBuilder{text: s.withoutDashComments()}
	for i, t := range s.tokens {
		if s.hasUnicodeSpace {
			w.emit(t, "")
			w.consumed = t.start
		}
		e := edits[i]
		if e == nil {
			w.copyTo(t.end)
			continue
		}
		w.copyTo(t.start)
		for k := len(e.before) - 1; k >= 0; k-- {
			w.emit(t, e.before[k])
		}
		if e.replaced {
			w.emit(t, e.replacement)
			w.consumed = t.end
		}
		w.copyTo(t.end)
		for _, a := range e.after {
			w.emit(t, a)
		}
	}
	return s.rescan(w)
}

// rescan replaces the tokens with those of the rewritten text.
func (s *Source) rescan(w *textBuilder) error {
	r := &Source{text: w.String(), parser: s.parser}
	if err := r.tokenize(); err != nil {
		return s.invalidf(s.tokens[0].pos(), "syntax-error", 1064, "syntax error")
	}
	k := 0
	for i, t := range r.tokens {
		for w.mappings[k].to <= t.start {
			k++
		}
		p := w.mappings[k]
		r.tokens[i].rewrittenEnd = t.end
		r.tokens[i].start, r.tokens[i].end = p.start, p.end
		if p.copied {
			shift := p.to - p.end // a copied range is shifted as a whole
			r.tokens[i].start, r.tokens[i].end = t.start-shift, t.end-shift
		}
	}
	s.tokens, s.rewritten = r.tokens, r.text
	return nil
}
