package intern

import (
	"bytes"
	"encoding/binary"

	"github.com/assaydb/assay/storage/batch"
)

// longExternal marks a reference to another arena, so that it never equals a reference to the table's own.
const longExternal = 1 << 55

// longRef masks the arena reference in the last word of a long text.
const longRef = longExternal - 1

// ExternalRef returns the last word of a long text that is stored in the caller's Arena, for Tuples.Intern.
func ExternalRef(ref uint64) uint64 { return longMark | longExternal | ref }

// LongText returns the text that an ExternalRef points to.
func LongText(word uint64, a *Arena) []byte { return a.Text(word & longRef) }

// Tuples assigns consecutive IDs to keys of several words. The first word holds the key's hash in its upper half and
// flags in its lower half. Numbers (one word) and texts (a Span) follow.
//
// A slot is 32 bits. With 1,024 slots, the low 10 bits hold the ID plus one, and the other 22 hold the hash bits that
// did not select the slot.
type Tuples struct {
	width    int
	headMask uint64 // bits of the first word that belong to the key
	texts    []int  // the last words of texts
	plain    []int  // words that can be compared directly
	slots    []uint32
	keys     []uint64
	n        int
	long     Arena
	first    []uint32 // first slot of each row of the current batch
	scratch  []uint64
}

// NewTuples returns a table for keys of width words, with texts at the given spans. flags masks the flag bits that
// belong to the key.
func NewTuples(width int, flags uint32, texts []Span) *Tuples {
	t := &Tuples{width: width, headMask: 0xffffffff<<32 | uint64(flags)}
	last := map[int]bool{}
	for _, s := range texts {
		t.texts = append(t.texts, s.last())
		last[s.last()] = true
	}
	for w := 1; w < width; w++ {
		if !last[w] {
			t.plain = append(t.plain, w)
		}
	}
	return t
}

// Reset removes all keys but retains the memory.
func (t *Tuples) Reset() {
	t.n, t.keys = 0, t.keys[:0]
	clear(t.slots)
	t.long.Reset()
}

// Len returns the number of keys.
func (t *Tuples) Len() int { return t.n }

// Bytes returns the memory in use.
func (t *Tuples) Bytes() int64 {
	return int64(4*(cap(t.slots)+cap(t.first))+8*(cap(t.keys)+cap(t.scratch))) + t.long.Bytes()
}

// Hash returns a key's hash with the lower 32 bits cleared.
func (t *Tuples) Hash(id uint32) uint64 { return t.keys[int(id)*t.width] >> 32 << 32 }

// Word returns a word of a key.
func (t *Tuples) Word(id uint32, word int) uint64 { return t.keys[int(id)*t.width+word] }

// Text returns one text of a key. The result may point into buf.
func (t *Tuples) Text(id uint32, s Span, buf *[8 * SpanWords]byte) []byte {
	words := t.keys[int(id)*t.width+s.At:][:s.Words]
	last := words[s.Words-1]
	if last >= longMark {
		return t.long.Text(last & longRef)
	}
	if last == UUIDMark {
		return batch.AppendUUID(buf[:0], words[0], words[1])
	}
	for i, w := range words {
		binary.LittleEndian.PutUint64(buf[8*i:], w)
	}
	return buf[:last>>56-1]
}

// Intern writes the IDs of rows to ids. Each row has stride words and starts with its key; long texts are ExternalRefs
// into texts. All slots are loaded before any is compared.
func (t *Tuples) Intern(ids []uint32, rows []uint64, stride int, texts *Arena) {
	t.reserve(len(ids))
	t.first = resize(t.first, len(ids))
	mask := uint32(len(t.slots) - 1)
	for i := range ids {
		t.first[i] = t.slots[uint32(rows[i*stride]>>32)&mask]
	}

	for i := range ids {
		row := rows[i*stride:][:t.width]
		h, s := uint32(row[0]>>32), t.first[i]
		if s != 0 && (s^h)&^mask == 0 && t.equal(s&mask-1, row, texts) {
			ids[i] = s&mask - 1
			continue
		}
		ids[i] = t.find(h, row, texts)
	}
}

func (t *Tuples) find(h uint32, row []uint64, texts *Arena) uint32 {
	mask := uint32(len(t.slots) - 1)
	for i := h & mask; ; i = (i + 1) & mask {
		s := t.slots[i]
		if s == 0 {
			t.slots[i] = h&^mask | uint32(t.n+1)
			return t.insert(row, texts)
		}
		if (s^h)&^mask == 0 && t.equal(s&mask-1, row, texts) {
			return s&mask - 1
		}
	}
}

func (t *Tuples) equal(id uint32, row []uint64, texts *Arena) bool {
	k := t.keys[int(id)*t.width:][:len(row)]
	d := (k[0] ^ row[0]) & t.headMask
	for j := 1; j < len(row); j++ {
		d |= k[j] ^ row[j]
	}
	return d == 0 || len(t.texts) > 0 && t.equalTexts(k, row, texts)
}

// equalTexts compares keys with long texts, whose references differ even if the texts are equal.
func (t *Tuples) equalTexts(k, row []uint64, texts *Arena) bool {
	d := (k[0] ^ row[0]) & t.headMask
	for _, j := range t.plain {
		d |= k[j] ^ row[j]
	}

	if d != 0 {
		return false
	}

	for _, j := range t.texts {
		x, y := k[j], row[j]
		if x != y && (x < longMark || y < longMark || !bytes.Equal(t.long.Text(x&longRef), texts.Text(y&longRef))) {
			return false
		}
	}
	return true
}

func (t *Tuples) insert(row []uint64, texts *Arena) uint32 {
	at := len(t.keys)
	t.keys = append(ensureCap(t.keys, len(row)), row...)
	k := t.keys[at:]
	k[0] &= t.headMask
	for _, j := range t.texts {
		if k[j] >= longMark {
			k[j] = longMark | t.long.Add(texts.Text(k[j]&longRef))
		}
	}
	t.n++
	return uint32(t.n - 1)
}

// InternFrom interns the listed keys of o, which has the same layout, and writes their IDs in t to ids.
func (t *Tuples) InternFrom(ids []uint32, o *Tuples, otherIDs []uint32) {
	t.scratch = t.scratch[:0]
	for _, id := range otherIDs {
		at := len(t.scratch)
		t.scratch = append(t.scratch, o.keys[int(id)*o.width:][:o.width]...)
		for _, j := range t.texts {
			if t.scratch[at+j] >= longMark {
				t.scratch[at+j] |= longExternal
			}
		}
	}
	t.Intern(ids, t.scratch, t.width, &o.long)
}

// reserve prepares for n more keys. The table stays at most half full, so an ID plus one never reaches the hash bits of
// its slot.
func (t *Tuples) reserve(n int) {
	want := max(64, len(t.slots))
	for want < 2*(t.n+n) {
		want *= 2
	}

	if want == len(t.slots) {
		return
	}

	t.slots = make([]uint32, want)
	mask := uint32(want - 1)
	for id := range t.n {
		h := uint32(t.keys[id*t.width] >> 32)
		i := h & mask
		for t.slots[i] != 0 {
			i = (i + 1) & mask
		}
		t.slots[i] = h&^mask | uint32(id+1)
	}
}
