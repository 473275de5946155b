package intern

import "encoding/binary"

// arenaChunk is the maximum chunk size. A longer text gets a chunk of its own.
const arenaChunk = 1 << 18

// Arena stores length-prefixed texts in chunks. A reference holds the chunk index in its upper half and the offset in
// its lower half. It is below 2^53 and only meaningful to its arena.
type Arena struct {
	chunks    [][]byte
	allocated int64
}

// Add copies a text and returns its reference.
func (a *Arena) Add(b []byte) uint64 {
	last := len(a.chunks) - 1
	if last < 0 || cap(a.chunks[last])-len(a.chunks[last]) < len(b)+binary.MaxVarintLen32 {
		size := min(arenaChunk, max(1024, int(a.allocated)))
		a.chunks = append(a.chunks, make([]byte, 0, max(size, len(b)+binary.MaxVarintLen32)))
		last++
		a.allocated += int64(cap(a.chunks[last]))
	}
	at := len(a.chunks[last])
	c := binary.AppendUvarint(a.chunks[last], uint64(len(b)))
	a.chunks[last] = append(c, b...)
	return uint64(last)<<32 | uint64(at)
}

// Text returns the text of a reference; it must not be changed.
func (a *Arena) Text(ref uint64) []byte {
	b := a.chunks[ref>>32][uint32(ref):]
	if n := b[0]; n < 0x80 {
		return b[1 : 1+n : 1+n]
	}
	n, w := binary.Uvarint(b)
	return b[w : w+int(n) : w+int(n)]
}

// Reset discards all texts and retains the last chunk for reuse.
func (a *Arena) Reset() {
	if last := len(a.chunks) - 1; last >= 0 && cap(a.chunks[last]) <= arenaChunk {
		a.chunks = append(a.chunks[:0], a.chunks[last][:0])
		a.allocated = int64(cap(a.chunks[0]))
		return
	}
	*a = Arena{}
}

// Bytes returns the memory in use.
func (a *Arena) Bytes() int64 { return a.allocated + int64(24*cap(a.chunks)) }
