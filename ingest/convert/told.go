package convert

import (
	"cmp"
	"slices"
)

// Told is a cell that changed what was known of its field. What an Inference knows only ever widens, so those of all
// parts of a file, each looked at by itself, tell another Inference as much as the whole file.
type Told struct {
	Field int    `json:"field"`
	Line  int64  `json:"line"`
	Cell  []byte `json:"cell"`
}

// Keep has the inference keep the cells that change what it knows, for Told. They are few: a column can only widen so
// often.
func (n *Inference) Keep() { n.keeps = true }

// Told returns the cells kept, in the order in which they came.
func (n *Inference) Told() []Told { return n.told }

// Tell looks at what others were told, in the order of the file.
func (n *Inference) Tell(all []Told) {
	slices.SortStableFunc(all, func(a, b Told) int {
		return cmp.Or(cmp.Compare(a.Line, b.Line), cmp.Compare(a.Field, b.Field))
	})
	for i := range all {
		t := &all[i]
		if o := &n.cols[t.Field]; !o.Texts {
			o.Values++
			n.look(o, t.Field, t.Cell, t.Line)
		}
	}
}

// look widens o by a cell, and keeps the cell if it did.
func (n *Inference) look(o *Observed, field int, cell []byte, line int64) {
	if !n.keeps {
		n.widen(o, cell, line)
		return
	}
	was := *o
	if n.widen(o, cell, line); *o != was {
		n.told = append(n.told, Told{field, line, slices.Clone(cell)})
	}
}

// widen notes a cell where it decides on the type.
func (n *Inference) widen(o *Observed, cell []byte, line int64) {
	before, scale, left := o.family(), o.Scale, o.numbers.left
	n.classify(o, cell)
	if o.family() != before || o.Scale != scale || o.numbers.left != left {
		o.Line, o.Cell = line, string(cell[:min(len(cell), 64)])
	}
}
