package intern

import (
	"bytes"
	"unsafe"
)

// Tuples assigns consecutive IDs to keys of several words. The first word holds the key's hash in its upper half and
// flags in its lower half. Numbers and texts (a Span) follow.
//
// A slot is 32 bits. With 1,024 slots, the low 10 bits hold the ID plus one, and the other 22 hold the hash bits that
// did not select the slot.
type Tuples struct {
	width    int
	headMask uint64 // bits of the first word that belong to the key
	endsText []bool // by word: it is the last of a Span
	slots    []uint32
	keys     []uint64
	n        int
	long     Arena
	gathered []uint64 // scratch
	touched  uint32   // keeps the loads of prefetch alive
}

// NewTuples returns a table for keys of width words, with texts at the given spans. flags masks the flag bits that
// belong to the key.
func NewTuples(width int, flags uint32, texts []Span) *Tuples {
	t := &Tuples{width: width, headMask: 0xffffffff<<32 | uint64(flags), endsText: make([]bool, width)}
	for _, s := range texts {
		t.endsText[s.last()] = true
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
	return int64(4*cap(t.slots)+8*cap(t.keys)+8*cap(t.gathered)) + t.long.Bytes()
}

// Rows returns all keys in the order of their IDs, and their long texts. Both are read-only.
func (t *Tuples) Rows() ([]uint64, *Arena) { return t.keys, &t.long }

// Hashes returns the hashes of all keys.
func (t *Tuples) Hashes() []uint32 {
	hashes := make([]uint32, t.n)
	for id := range hashes {
		hashes[id] = uint32(t.keys[id*t.width] >> 32)
	}
	return hashes
}

// Intern writes the IDs of rows to ids. Each row has stride words and starts with its key; long texts are in texts.
func (t *Tuples) Intern(ids []uint32, rows []uint64, stride int, texts *Arena) {
	t.reserve(len(ids))
	t.prefetch(rows[:len(ids)*stride], stride)

	slots, width, known := t.slots, t.width, t.n
	keys, mask := t.keys[:cap(t.keys)], uint32(len(slots)-1)
	for i := t.internPlain(ids, rows, stride, 0); i < len(ids); i = t.internPlain(ids, rows, stride, i+1) {
		row := rows[i*stride:][:width]
		h := uint32(row[0] >> 32)
		for at := h; ; at++ {
			s := slots[at&mask]
			if s == 0 {
				copy(keys[t.n*width:], row)
				ids[i] = uint32(t.n)
				t.n++
				slots[at&mask] = h&^mask | uint32(t.n)
				break
			}
			if s^h <= mask && t.equalTexts(keys[int(s&mask-1)*width:][:width], row, texts) {
				ids[i] = s&mask - 1
				break
			}
		}
	}

	t.keys = keys[:t.n*width]
	if texts.Bytes() > 0 {
		t.copyTexts(t.keys[known*width:], texts)
	}
}

// Append adds rows whose keys are all new, as Intern would, but leaves it to the next Intern to index them.
func (t *Tuples) Append(rows []uint64, texts *Arena) {
	known := len(t.keys)
	t.keys, t.n, t.slots = append(ensureCap(t.keys, len(rows)), rows...), t.n+len(rows)/t.width, nil
	if texts.Bytes() > 0 {
		t.copyTexts(t.keys[known:], texts)
	}
}

// InternFrom interns the listed keys of o, which has the same layout, and writes their IDs in t to ids.
func (t *Tuples) InternFrom(ids []uint32, o *Tuples, list []int32) {
	width := t.width
	t.gathered = resize(t.gathered, len(list)*width)
	for i, id := range list {
		row := t.gathered[i*width:][:width]
		for w, word := range o.keys[int(id)*width:][:width] {
			if word >= longMark && t.endsText[w] {
				word |= external
			}
			row[w] = word
		}
	}
	t.Intern(ids, t.gathered, width, &o.long)
}

// internPlain interns rows from the given one, up to the first that has the hash of a key but not its words, as long
// texts do. It returns that row. Intern has checked all lengths, and checking them per row would take half the time.
func (t *Tuples) internPlain(ids []uint32, rows []uint64, stride, from int) int {
	slots, size := t.slots, 8*t.width
	first, keys := unsafe.Pointer(unsafe.SliceData(rows)), unsafe.Pointer(unsafe.SliceData(t.keys))
	for i := from; i < len(ids); i++ {
		row := unsafe.Add(first, 8*i*stride)
		h, mask := uint32(*wordAt(row, 0)>>32), uint32(len(slots)-1)
		at := h & mask
		s := slots[at]
		for s != 0 && s^h > mask {
			at = (at + 1) & mask
			s = slots[at]
		}

		if s == 0 {
			key := unsafe.Add(keys, t.n*size)
			for w := 0; w < size; w += 8 {
				*wordAt(key, w) = *wordAt(row, w)
			}
			ids[i] = uint32(t.n)
			t.n++
			slots[at] = h&^mask | uint32(t.n)
			continue
		}

		ids[i] = s&mask - 1
		key := unsafe.Add(keys, int(s&mask-1)*size)
		diff := (*wordAt(key, 0) ^ *wordAt(row, 0)) & t.headMask
		for w := 8; w < size; w += 8 {
			diff |= *wordAt(key, w) ^ *wordAt(row, w)
		}
		if diff != 0 {
			return i
		}
	}
	return len(ids)
}

func wordAt(p unsafe.Pointer, offset int) *uint64 { return (*uint64)(unsafe.Add(p, offset)) }

// prefetch loads the rows and their first slots in a loop without branches, so that the cache misses overlap.
func (t *Tuples) prefetch(rows []uint64, stride int) {
	slots, sum := t.slots, uint32(0)
	for at := 0; at < len(rows); at += stride {
		sum += slots[int(rows[at]>>32)&(len(slots)-1)]
	}
	t.touched = sum
}

// equalTexts compares keys with long texts, whose references differ even if the texts are equal.
func (t *Tuples) equalTexts(key, row []uint64, texts *Arena) bool {
	for w := 1; w < len(row); w++ {
		x, y, home := key[w], row[w], &t.long
		if x == y {
			continue
		}
		if x&external != 0 { // a key of the current batch
			home = texts
		}
		if !t.endsText[w] || min(x, y) < longMark || !bytes.Equal(home.Text(x%external), texts.Text(y%external)) {
			return false
		}
	}
	return (key[0]^row[0])&t.headMask == 0
}

// copyTexts moves the long texts of new keys into the table's arena.
func (t *Tuples) copyTexts(keys []uint64, texts *Arena) {
	for w, isText := range t.endsText {
		for at := w; isText && at < len(keys); at += t.width {
			if keys[at] >= longMark {
				keys[at] = longMark | t.long.Add(texts.Text(keys[at]%external))
			}
		}
	}
}

// sparseSlots is the size up to which a table is kept a quarter full. In the cache, collisions cost more than space.
const sparseSlots = 1 << 16

// reserve prepares for n more keys. The table stays at most half full, so an ID plus one never reaches the hash bits of
// its slot.
func (t *Tuples) reserve(n int) {
	t.keys = ensureCap(t.keys, n*t.width)
	want := max(64, len(t.slots))
	for want < max(2*(t.n+n), min(4*t.n, sparseSlots)) {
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
