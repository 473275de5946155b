package expr

import (
	"bytes"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/subject"
)

// subjectKeyNode computes SubjectKey without touching the identifiers where it can. They may be batch.Numbered, and the
// keys may then be too.
type subjectKeyNode struct {
	*rowNode
	digits *batch.Digits // of the latest keys; consumers may keep it
	text   []byte
	out    batch.Vector
}

func (n *subjectKeyNode) eval(b *batch.Batch, rows []int32) (_ *batch.Vector, err error) {
	for i, arg := range n.args {
		if n.vecs[i], err = arg.eval(b, rows); err != nil {
			return nil, err
		}
	}

	switch identifiers := n.vecs[0]; {
	case identifiers.Enc == batch.Numbered && n.chooseDigits():
		n.out = *identifiers
		n.out.Digits = n.digits
		return &n.out, nil
	case len(n.args) == 1 && areCanonical(identifiers):
		return identifiers, nil
	}
	return n.evalWith(b, rows, n.vecs...)
}

// chooseDigits finds the format of the keys, if they have one: at source H1, that of P007 becomes that of H1/P007.
func (n *subjectKeyNode) chooseDigits() bool {
	n.text = n.vecs[0].Digits.Append(n.text[:0], 0)
	key := n.text
	if !bytes.Equal(subject.Canonical(key), key) {
		return false
	}
	if len(n.vecs) > 1 {
		sources := n.vecs[1]
		if sources.Enc != batch.Const || sources.IsNull(0) {
			return false
		}
		key = subject.AppendKey(nil, sources.Bytes(0), key)
	}

	if digits := batch.DigitsOf(key); n.digits == nil || *n.digits != digits {
		n.digits = &digits
	}
	return n.digits.Width > 0
}

// areCanonical reports whether each identifier is sure to be its own key.
func areCanonical(v *batch.Vector) bool {
	if v.Enc != batch.Flat {
		return v.Enc == batch.UUIDs
	}
	for i := range v.Len {
		if !subject.IsPlain(v.Data[v.Off[i]:v.Off[i+1]]) {
			return false
		}
	}
	return true
}
