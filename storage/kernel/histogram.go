package kernel

// countLanes is the number of histograms that are updated in rotation, provided they fit the L1 cache. With only one,
// consecutive rows with the same code would stall on each other's stores.
const (
	countLanes      = 4
	countLaneMaxLen = 1 << 10
)

// CountCodes adds the non-NULL codes to the histogram rows. A small histogram is counted in lanes, which are allocated
// if nil and returned; call AddLanes at the end. The total count must stay below 2^32.
func CountCodes(rows []uint32, codes []int32, valid []byte, lanes []uint32) []uint32 {
	n := len(rows)
	if n > countLaneMaxLen || n == 0 {
		countCodes(rows, codes, valid)
		return lanes
	}
	if lanes == nil {
		lanes = make([]uint32, countLanes*n)
	}

	l0 := lanes[:n]
	l1 := lanes[n : 2*n]
	l2 := lanes[2*n : 3*n]
	l3 := lanes[3*n : 4*n]
	i := 0
	if valid == nil {
		for ; i+countLanes <= len(codes); i += countLanes {
			c := codes[i : i+4 : i+4]
			l0[c[0]]++
			l1[c[1]]++
			l2[c[2]]++
			l3[c[3]]++
		}
		countCodes(rows, codes[i:], nil)
		return lanes
	}

	valid = valid[:len(codes)]
	for ; i+countLanes <= len(codes); i += countLanes {
		c, v := codes[i:i+4:i+4], valid[i:i+4:i+4]
		l0[c[0]] += uint32(v[0])
		l1[c[1]] += uint32(v[1])
		l2[c[2]] += uint32(v[2])
		l3[c[3]] += uint32(v[3])
	}
	countCodes(rows, codes[i:], valid[i:])
	return lanes
}

// AddLanes adds the counts in lanes to rows.
func AddLanes(rows, lanes []uint32) {
	for i, n := range lanes {
		rows[i%len(rows)] += n
	}
}

// countCodes is the scalar form.
func countCodes(rows []uint32, codes []int32, valid []byte) {
	if valid == nil {
		for _, c := range codes {
			rows[c]++
		}
		return
	}
	for i, c := range codes {
		rows[c] += uint32(valid[i])
	}
}
