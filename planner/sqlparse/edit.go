package sqlparse

import "strings"

// edit is what the grammar reads around and instead of a token.
type edit struct {
	before, after []string // before: the last comes first, as what is put around something later lies outside
	instead       string
	replaced      bool
}

func (b *bridge) at(i int) *edit {
	e := b.edits[i]
	if e == nil {
		e = &edit{}
		b.edits[i] = e
	}
	return e
}

func (b *bridge) before(i int, text string) { b.at(i).before = append(b.at(i).before, text) }
func (b *bridge) after(i int, text string)  { b.at(i).after = append(b.at(i).after, text) }

func (b *bridge) instead(i int, text string) {
	e := b.at(i)
	e.instead, e.replaced = text, true
}

// drop leaves out the tokens from one to another.
func (b *bridge) drop(from, to int) {
	for i := from; i <= to; i++ {
		b.instead(i, "")
	}
}

// piece is a stretch of the text that the grammar reads: copied from the statement, or standing for a part of it.
type piece struct {
	to     int // its end in the grammar's text
	start  int // of what it is copied from or stands for
	end    int
	copied bool
}

// writer puts the grammar's text together.
type writer struct {
	strings.Builder
	text   string
	pieces []piece
	done   int // what of the statement is passed
}

func (w *writer) copy(to int) {
	if to > w.done {
		w.WriteString(w.text[w.done:to])
		w.pieces = append(w.pieces, piece{w.Len(), w.done, to, true})
	}
	w.done = to
}

func (w *writer) put(t token, text string) {
	w.WriteString(" " + text + " ")
	w.pieces = append(w.pieces, piece{w.Len(), t.start, t.end, false})
}

// rewrite applies the edits and scans the result, whose tokens keep their places in the statement.
func (s *scanner) rewrite(edits map[int]*edit) error {
	if len(edits) == 0 && !s.blanks {
		return nil
	}
	w := &writer{text: s.withoutDashComments()}
	for i, t := range s.tokens {
		if s.blanks {
			w.put(t, "")
			w.done = t.start
		}
		e := edits[i]
		if e == nil {
			w.copy(t.end)
			continue
		}
		w.copy(t.start)
		for k := len(e.before) - 1; k >= 0; k-- {
			w.put(t, e.before[k])
		}
		if e.replaced {
			w.put(t, e.instead)
			w.done = t.end
		}
		w.copy(t.end)
		for _, a := range e.after {
			w.put(t, a)
		}
	}
	return s.reread(w)
}

// reread takes the tokens of the grammar's text in the place of the statement's.
func (s *scanner) reread(w *writer) error {
	r := &scanner{text: w.String(), parser: s.parser}
	if err := r.scan(); err != nil {
		return s.errorf(s.tokens[0].pos(), "syntax-error", 1064, "syntax error")
	}
	k := 0
	for i, t := range r.tokens {
		for w.pieces[k].to <= t.start {
			k++
		}
		p := w.pieces[k]
		r.tokens[i].read = t.end
		r.tokens[i].start, r.tokens[i].end = p.start, p.end
		if p.copied {
			back := p.to - p.end // the same distance at both ends
			r.tokens[i].start, r.tokens[i].end = t.start-back, t.end-back
		}
	}
	s.tokens, s.grammar = r.tokens, r.text
	return nil
}
