package window

// minChainRows is the mean frame length above which frames are built from each other.
const minChainRows = 4

// addChains is addFrames for additive states and frames of one span. Its work per frame does not depend on the frame's
// length. Frames that reach the end m of the first among them consist of a part before m, which is that of the next
// frame and a few rows more, and a part after m, which is that of the previous frame and a few rows more:
//
//	[0, 3)  [1, 4)  [2, 5)   are   0+(1+(2)),  (1+(2)) + (3),  (2) + ((3)+4)
func (w *stateEvaluator) addChains(p *frameBatch, lo, hi int) error {
	wayChains.HitIf(lo == 0)
	s := w.f[0]
	for i := lo; i < hi; {
		if err := w.flushIfFull(p); err != nil {
			return err
		}

		w.chain = w.chain[:0]
		for first := i; i < hi; i++ {
			if w.f.changesAt(i, first) {
				moved := s.lo[i] - s.lo[first] + s.hi[i] - s.hi[first]
				if s.lo[i] > s.hi[first] || len(w.chain) == slideFrames || moved > slideRows ||
					i > first && s.stepsBack(i) {
					break
				}
				w.chain = append(w.chain, int32(i))
			}
			w.resultOf[i] = int32(w.out.Len() + len(p.results) + len(w.chain) - 1)
		}
		p.addChain(s, w.chain)
	}
	return nil
}

// addChain adds the frames of the listed rows, none of which starts after the end of the first.
func (p *frameBatch) addChain(s span, rows []int32) {
	n, before := int32(len(rows)), p.groups
	after := before + n - 1 // the first frame has no such part
	p.groups += 2*n - 1
	for k, i := range rows {
		end := s.hi[rows[0]]
		if k+1 < len(rows) {
			end = s.lo[rows[k+1]]
		}
		p.add(before+int32(k), s.lo[i], end)
	}

	for k := n - 1; k > 0; k-- {
		p.link(before+k, before+k-1)
	}
	p.results = append(p.results, before)
	for k := int32(1); k < n; k++ {
		p.add(after+k, s.hi[rows[k-1]], s.hi[rows[k]])
		if k > 1 {
			p.link(after+k-1, after+k)
		}
		p.link(after+k, before+k)
		p.results = append(p.results, before+k)
	}
}

// link adds one group to another, after the rows and the earlier links.
func (p *frameBatch) link(from, to int32) { p.from, p.to = append(p.from, from), append(p.to, to) }
