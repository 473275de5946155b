package dialect

import "io"

// peeker is a reader whose head can be examined before it is consumed. Reads past the head are not copied.
type peeker struct {
	r    io.Reader
	head []byte
	err  error // the error that ended the head, if any
}

// peekFirst is the initial buffer size; many files are small.
const peekFirst = 16 << 10

// newPeeker buffers up to n bytes of r.
func newPeeker(r io.Reader, n int) (*peeker, error) {
	p := &peeker{r: r, head: make([]byte, min(n, peekFirst))}
	at := 0
	for empty := 0; at < n && p.err == nil; {
		if at == len(p.head) {
			p.head = append(make([]byte, 0, min(n, 8*at)), p.head...)
			p.head = p.head[:cap(p.head)]
		}

		var got int
		got, p.err = r.Read(p.head[at:])
		at += got
		if empty++; got > 0 {
			empty = 0
		}
		if empty > 100 && p.err == nil {
			p.err = io.ErrNoProgress
		}
	}

	p.head = p.head[:at]
	if p.err != nil && p.err != io.EOF {
		return nil, p.err
	}
	return p, nil
}

// whole reports whether the head is the entire input.
func (p *peeker) whole() bool { return p.err == io.EOF }

// discard skips n bytes of the head.
func (p *peeker) discard(n int) { p.head = p.head[n:] }

// Read implements io.Reader.
func (p *peeker) Read(b []byte) (int, error) {
	if len(p.head) > 0 {
		n := copy(b, p.head)
		p.head = p.head[n:]
		return n, nil
	}
	if p.err != nil {
		return 0, p.err
	}
	p.head = nil
	return p.r.Read(b)
}
