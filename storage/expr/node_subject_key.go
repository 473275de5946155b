package expr

import (
	"bytes"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/kernel"
	"github.com/assaydb/assay/storage/subject"
)

// subjectKeyNode computes SubjectKey without touching the identifiers where it can. They may be batch.Numbered, and the
// keys may then be too.
type subjectKeyNode struct {
	*rowNode
	digits *batch.Digits // of the latest keys; consumers may keep it
	text   []byte
	out    batch.Vector
	keys   keyDictionary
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
	case len(n.args) == 2 && (n.vecs[1].Enc == batch.Const || n.vecs[1].Enc == batch.Dict) &&
		identifiers.Enc != batch.Const:
		if out := n.byEntry(b, rows); out != nil {
			return out, nil
		}
		if out := n.prefixed(rows); out != nil {
			return out, nil
		}
	}
	return n.evalWith(b, rows, n.vecs...)
}

// prefixed writes each source in front of its identifiers. It returns nil if the keys are too long.
func (n *subjectKeyNode) prefixed(rows []int32) *batch.Vector {
	v, sources := n.vecs[0], bindCell(n.vecs[1])
	if v.Enc != batch.Dict {
		v = v.Flatten()
	}
	if rows == nil {
		rows = kernel.FirstRows(v.Len)
	}

	out, texts := n.buf.reset(n.typ, v.Len), v
	if v.Enc == batch.Dict {
		texts = v.Dict.Values
	}
	off, data := resize(out.Off, v.Len+1), out.Data
	var prefix [16]byte // n.text, if it fits
	source, done, varies := -2, int32(0), n.vecs[1].Enc != batch.Const
	for _, row := range rows {
		for ; done <= row; done++ {
			off[done] = uint32(len(data))
		}
		if varies || source == -2 {
			if !sources.move(int(row)) {
				sources.k = -1
			}
			if sources.k != source {
				source, n.text = sources.k, append(n.text[:0], '/')
				if source >= 0 {
					n.text = subject.AppendKey(n.text[:0], sources.textAt(row), nil)
				}
				copy(prefix[:], n.text)
			}
		}

		k := row
		if texts != v {
			k = v.Codes[row]
		}
		identifier, at := texts.Data[texts.Off[k]:texts.Off[k+1]], len(data)
		if !subject.IsPlain(identifier) {
			identifier = subject.Canonical(identifier)
		}
		switch {
		case len(identifier) == 0 || v.Valid != nil && v.Valid[row] == 0:
			n.buf.setNull(out, int(row))
		case len(n.text) <= 16 && len(identifier) <= 16 && cap(identifier) >= 16 && cap(data)-at >= 32:
			// Two moves of a fixed size need no call. What they write too much is cut off.
			*(*[16]byte)(data[at : at+16]) = prefix
			at += len(n.text)
			*(*[16]byte)(data[at : at+16]) = [16]byte(identifier[:16])
			data = data[:at+len(identifier)]
		default:
			if data = append(append(data, n.text...), identifier...); len(data) > MaxTextBytes {
				return nil
			}
		}
	}
	kernel.Fill(off[done:], uint32(len(data)))
	out.Off, out.Data = off, data
	n.buf.retainText(out)
	return out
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

// keepCanonical is the kernel of CanonicalIdentifier, which changes nothing in most columns.
func keepCanonical(in *kernelNode) *batch.Vector {
	v := in.args[0]
	if v.Enc != batch.Flat {
		return nil
	}
	rows := in.rows
	if rows == nil {
		rows = kernel.FirstRows(v.Len)
	}
	for _, row := range rows {
		cell := v.Data[v.Off[row]:v.Off[row+1]]
		if !subject.IsPlain(cell) && !bytes.Equal(subject.Canonical(cell), cell) {
			return nil
		}
	}
	return v
}
