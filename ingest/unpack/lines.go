package unpack

import (
	"bufio"
	"bytes"
	"io"
)

// lineWriter writes the joined file within the upload's size limits.
type lineWriter struct {
	to          *bufio.Writer
	check       func(size int64) error
	size, lines int64
}

func (w *lineWriter) write(p []byte) error {
	if _, err := w.to.Write(p); err != nil {
		return err
	}
	w.size += int64(len(p))
	return w.check(w.size)
}

// copyLines copies the lines from one number up to another, and ends the last if it has no line ending.
func (w *lineWriter) copyLines(text io.Reader, from, end int64) error {
	in := bufio.NewScanner(text)
	in.Buffer(make([]byte, 2*maxPiece), 2*maxPiece)
	in.Split(splitPieces)

	open := false
	for line := int64(1); line < end && in.Scan(); {
		piece := in.Bytes()
		last := piece[len(piece)-1]
		ended := last == '\n' || last == '\r'
		if line >= from {
			if err := w.write(piece); err != nil {
				return err
			}
			open = !ended
			if ended {
				w.lines++
			}
		}
		if ended {
			line++
		}
	}
	if in.Err() != nil || !open {
		return in.Err()
	}
	w.lines++
	return w.write([]byte{'\n'})
}

// maxPiece is the length from which a line is copied in pieces.
const maxPiece = 32 << 10

// splitPieces is a bufio.SplitFunc for lines with their endings (LF, CRLF or CR). It drops a final Ctrl-Z.
func splitPieces(data []byte, atEOF bool) (int, []byte, error) {
	n := 1 + bytes.IndexAny(data[:min(len(data), maxPiece)], "\r\n")
	switch {
	case n == 0 && len(data) > maxPiece:
		n = maxPiece
	case n == 0 && atEOF:
		n = len(bytes.TrimRight(data, "\x1a"))
	case n == len(data) && !atEOF: // LF may follow
		n = 0
	case n > 0 && bytes.HasPrefix(data[n-1:], []byte("\r\n")):
		n++
	}
	if n == 0 {
		return 0, nil, nil
	}
	return n, data[:n], nil
}
