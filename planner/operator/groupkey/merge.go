package groupkey

import "github.com/assaydb/assay/storage/kernel/intern"

// InternFrom interns the keys of the listed groups of o, which has the same columns, and writes their IDs in t to dst.
func (t *Table) InternFrom(dst []int32, o *Table, groups []int32) {
	switch {
	case t.dense != nil:
		wayDenseLogWithOne.Hit()
		t.dense.internFrom(dst, o, groups)
	case t.rows != nil:
		wayHashLogWithOne.HitIf(len(t.types) == 1)
		wayHashLogWithPacked.HitIf(o.packed != nil)
		wayHashLogWithBytes.HitIf(len(t.types) > 1 && o.packed == nil)
		t.rows.internFrom(dst, o, groups)
	case len(t.types) == 1:
		wayOneKeyMerged.HitIf(len(groups) > 0)
		t.ids.InternFrom(asIDs(dst), &o.ids, asIDs(groups))
	case t.packed != nil && o.packed != nil && t.internFromPacked(dst, o, groups):
	default:
		t.internFromEncoded(dst, o, groups)
	}
}

// internFromPacked handles two packed tables. It returns false if the combined codes no longer fit a key.
func (t *Table) internFromPacked(dst []int32, o *Table, groups []int32) bool {
	if len(groups) == 0 {
		return true
	}

	p := t.packed
	tr := t.translation(o)
	for i := range p.cols {
		tr.assignCodes(i, &p.cols[i], &o.packed.cols[i], o, groups)
	}

	if fields, repack, ok := p.updateLayout(); repack && !t.repack(fields, ok) {
		return false
	}

	wayPackedMerged.Hit()
	keys := t.ids.Keys(len(groups))
	for k, g := range groups {
		from, key := o.ids.Key(uint32(g)), intern.Key{}
		for i, f := range p.fields {
			key[f.word] |= tr.code(i, &p.cols[i], &o.packed.cols[i], o.packed.fields[i].extract(from)) << f.shift
		}
		keys[k] = key
	}

	t.ids.InternKeys(asIDs(dst))
	for k, g := range groups { // new IDs are assigned in order
		if int(dst[k]) == len(t.hashes) {
			t.hashes = append(t.hashes, o.hashes[g])
		}
	}
	return true
}

func (t *Table) translation(o *Table) *keyTranslation {
	if t.translations == nil {
		t.translations = map[*Table]*keyTranslation{}
	}
	tr := t.translations[o]
	if tr == nil {
		tr = &keyTranslation{codes: make([][]uint32, len(t.packed.cols))}
		t.translations[o] = tr
	}
	return tr
}

// assignCodes assigns codes in s to the values of column i that the listed groups use.
func (tr *keyTranslation) assignCodes(i int, s, from *codeSpace, o *Table, groups []int32) {
	wayRangeCodesMerged.HitIf(s.interned != from.interned && s.maxCode() > 0)
	f := o.packed.fields[i]
	if !from.interned && !s.interned {
		if from.rangeSize > 0 {
			s.widenRange(from.lo, from.lo+int64(from.rangeSize-1))
		}
		if !s.interned {
			return
		}
	}

	if !s.interned { // the other table's values are too far apart for a range
		s.switchToInterned()
	}
	if tr.codes[i] == nil && from.interned {
		tr.codes[i] = make([]uint32, from.ids.Len()+1)
	}
	if !from.interned {
		for _, g := range groups {
			tr.code(i, s, from, f.extract(o.ids.Key(uint32(g))))
		}
		return
	}

	tr.pending = tr.pending[:0]
	for _, g := range groups {
		if code := f.extract(o.ids.Key(uint32(g))); code > 0 && tr.codes[i][code] == 0 {
			tr.codes[i][code] = 1 // placeholder, so that the code is listed once
			tr.pending = append(tr.pending, uint32(code-1))
		}
	}

	tr.interned = sizedCodes(tr.interned, len(tr.pending))
	s.ids.InternFrom(tr.interned, &from.ids, tr.pending)
	for k, id := range tr.pending {
		tr.codes[i][id+1] = tr.interned[k] + 1
	}
}

// internFromEncoded is the fallback: it converts both sides to encoded byte strings.
func (t *Table) internFromEncoded(dst []int32, o *Table, groups []int32) {
	wayBytesWithPacked.HitIf(t.packed == nil && o.packed != nil && len(groups) > 0)
	wayByteKeysMerged.HitIf(t.packed == nil && o.packed == nil)
	wayPackedWithBytes.HitIf(t.packed != nil && o.packed == nil && t.Len() > 0)
	if t.packed != nil {
		t.unpack()
	}

	var buf [16]byte
	for k, g := range groups {
		if o.packed != nil {
			t.text = o.packed.appendEncoded(t.text[:0], o.ids.Key(uint32(g)))
			dst[k] = t.internEncodedKey(t.text)
			continue
		}
		id, fresh := t.ids.Intern(o.ids.Text(uint32(g), &buf))
		if fresh {
			t.hashes = append(t.hashes, o.hashes[g])
		}
		dst[k] = int32(id)
	}
}

// internFrom interns the listed keys of o, all of which belong to this partition.
func (d *denseKeys) internFrom(dst []int32, o *Table, groups []int32) {
	var buf [16]byte
	for k, g := range groups {
		offset, _ := d.keyRange.parse(o.ids.Text(uint32(g), &buf))
		dst[k] = d.groupAt(offset)
	}
}

// internFrom interns the listed keys of o and writes their IDs to dst.
func (w *rowKeys) internFrom(dst []int32, o *Table, groups []int32) {
	if o.rows != nil {
		w.ids.InternFrom(asIDs(dst), o.rows.ids, asIDs(groups))
		return
	}
	w.rows = w.rows[:0]
	for _, g := range groups {
		w.appendRow(o, g)
	}
	w.ids.Intern(asIDs(dst), w.rows, w.layout.keyWords, &w.texts)
	w.texts.Reset()
}

// appendRow converts the key of group g from another representation.
func (w *rowKeys) appendRow(o *Table, g int32) {
	at := len(w.rows)
	w.rows = append(w.rows, o.Hash(g)>>32<<32)
	appendInterned := func(i int, ids *intern.Table, id uint32) {
		k := ids.Key(id)
		if len(o.types) == 1 && k == (intern.Key{}) {
			w.appendNull(i)
			return
		}
		w.rows[at] |= 1 << i
		if isNumber(w.layout.cols[i].typ) {
			w.rows = append(w.rows, k[0])
			return
		}
		var buf [16]byte
		w.appendText(i, ids.Text(id, &buf))
	}
	switch {
	case len(o.types) == 1:
		appendInterned(0, &o.ids, uint32(g))
	case o.packed != nil:
		for i := range o.packed.cols {
			s := &o.packed.cols[i]
			switch code := o.packed.fields[i].extract(o.ids.Key(uint32(g))); {
			case code == 0:
				w.appendNull(i)
			case s.interned:
				appendInterned(i, &s.ids, uint32(code-1))
			default:
				w.rows[at] |= 1 << i
				w.rows = append(w.rows, uint64(s.lo+int64(code-1)))
			}
		}
	default:
		var buf [16]byte
		eachColumn(o.ids.Text(uint32(g), &buf), func(i int, payload []byte) {
			switch {
			case payload == nil:
				w.appendNull(i)
				return
			case isNumber(w.layout.cols[i].typ):
				w.rows = append(w.rows, uint64(keyNumber(payload)))
			default:
				w.appendText(i, payload)
			}
			w.rows[at] |= 1 << i
		})
	}
}
