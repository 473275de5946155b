package encoding

import (
	"encoding/binary"
	"math/bits"
	"slices"
)

// EncodeCodes writes dictionary codes: a byte of bit width, then runs and bit-packed groups.
func (e *Encoder) EncodeCodes(codes []int32) ([]byte, error) {
	var all int32
	uniform := Resize(e.uniform, len(codes)/8)
	for i := range uniform {
		g := (*[8]int32)(codes[8*i : 8*i+8])
		some, every := g[0]|g[1]|g[2]|g[3]|g[4]|g[5]|g[6]|g[7], g[0]&g[1]&g[2]&g[3]&g[4]&g[5]&g[6]&g[7]
		uniform[i] = some | (every-some)>>31
		all |= some
	}
	for _, code := range codes[8*len(uniform):] {
		all |= code
	}

	width := bits.Len32(uint32(all))
	e.uniform, e.out = uniform, appendHybrid(append(e.out[:0], byte(width)), codes, uniform, width, packCodes)

	// Groups of eight hide short runs, such as the six results of a sample with their patient and time. Runs decode
	// more slowly than groups, so they must save half of the bytes.
	runBytes := 1 + (width+7)/8
	if hasFewRuns(codes, len(e.out)/2/runBytes) {
		e.out = appendRuns(e.out[:1], codes, width)
	}
	return e.out, nil
}

// hasFewRuns reports whether codes has fewer than limit runs. It gives up early if the first codes have twice their
// share of them.
func hasFewRuns(codes []int32, limit int) bool {
	const sample = 512
	if len(codes) < sample || countRuns(codes[:sample])*len(codes) > 2*limit*sample {
		return false
	}
	return countRuns(codes) < limit
}

func countRuns(codes []int32) int {
	runs := 1
	for i := 1; i < len(codes); i++ {
		if codes[i] != codes[i-1] {
			runs++
		}
	}
	return runs
}

// EncodeLevels encodes definition levels, which for a flat optional column equal its validity.
func (e *Encoder) EncodeLevels(valid []byte) ([]byte, error) {
	values := [9]int32{0, -1, -1, -1, -1, -1, -1, -1, 1}
	uniform := Resize(e.uniform, len(valid)/8)
	for i := range uniform {
		uniform[i] = values[binary.LittleEndian.Uint64(valid[8*i:8*i+8])*0x0101010101010101>>56]
	}
	e.uniform, e.levelBuf = uniform, appendHybrid(e.levelBuf[:0], valid, uniform, 1, packLevels)
	return e.levelBuf, nil
}

// appendHybrid appends values in the format that Hybrid decodes. uniform has an element for each whole group of eight:
// its value, or -1 if it has several. A run must be shorter than its packed groups, including the header after it.
func appendHybrid[T byte | int32](
	dst []byte, values []T, uniform []int32, width int, pack func([]byte, []T, int),
) []byte {
	if width == 0 {
		return appendRun(dst, len(values), 0, 0)
	}

	minGroups := (2+(width+7)/8)/width + 1
	for at := 0; at < len(uniform); {
		from, to := findRun(uniform, at, minGroups)
		if groups := from - at; groups > 0 {
			dst = slices.Grow(binary.AppendUvarint(dst, uint64(groups)<<1|1), groups*width+16)
			pack(dst[len(dst):cap(dst)], values[8*at:8*from], width)
			dst = dst[:len(dst)+groups*width]
		}
		if at = to; from < to {
			dst = appendRun(dst, 8*(to-from), uniform[from], width)
		}
	}

	return appendRuns(dst, values[8*len(uniform):], width)
}

// appendRuns appends values without bit-packing any.
func appendRuns[T byte | int32](dst []byte, values []T, width int) []byte {
	for rest := values; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n] == rest[0] {
			n++
		}
		dst, rest = appendRun(dst, n, int32(rest[0]), width), rest[n:]
	}
	return dst
}

// findRun returns the next range of at least minGroups groups with one value, or an empty range at the end.
func findRun(uniform []int32, at, minGroups int) (from, to int) {
	for from = at; from < len(uniform); from = to {
		for to = from + 1; to < len(uniform) && uniform[to] == uniform[from]; {
			to++
		}
		if uniform[from] >= 0 && to-from >= min(minGroups, len(uniform)) {
			return from, to
		}
	}
	return from, from
}

func appendRun(dst []byte, n int, value int32, width int) []byte {
	dst = binary.AppendUvarint(dst, uint64(n)<<1)
	return binary.LittleEndian.AppendUint32(dst, uint32(value))[:len(dst)+(width+7)/8]
}

func packLevels(dst, valid []byte, _ int) {
	for i := range len(valid) / 8 {
		dst[i] = byte(binary.LittleEndian.Uint64(valid[8*i:8*i+8]) * 0x0102040810204080 >> 56)
	}
}

// packCodes packs whole groups of eight, and may overwrite 16 bytes after them.
func packCodes(dst []byte, codes []int32, width int) {
	if width >= 16 {
		var pending uint64
		for i, code := range codes {
			at := uint(i * width)
			pending |= uint64(code) << (at % 8)
			binary.LittleEndian.PutUint64(dst[at/8:], pending)
			pending >>= (at%8 + uint(width)) & 56
		}
		return
	}

	w, half := uint(width)%16, uint64(1)<<(4*width)
	for i, at := 0, 0; i+8 <= len(codes); i, at = i+8, at+width {
		g, out := (*[8]int32)(codes[i:i+8]), dst[at:at+16]
		first := ((uint64(g[3])<<w|uint64(g[2]))<<w|uint64(g[1]))<<w | uint64(g[0])
		second := ((uint64(g[7])<<w|uint64(g[6]))<<w|uint64(g[5]))<<w | uint64(g[4])
		hi, lo := bits.Mul64(second, half)
		binary.LittleEndian.PutUint64(out, first|lo)
		binary.LittleEndian.PutUint64(out[8:], hi)
	}
}
