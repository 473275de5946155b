package spreadsheet

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
)

// spoolMemory is how much of a spool stays in memory.
const spoolMemory = 2 << 20

// spool is an append-only buffer that overflows into a temporary file. Its start stays in memory, because frequent
// shared strings tend to occur early.
type spool struct {
	dir     string
	head    []byte
	file    *os.File
	writer  *bufio.Writer
	size    int64
	scratch []byte
}

func (s *spool) write(p []byte) (err error) {
	s.size += int64(len(p))
	n := min(len(p), spoolMemory-len(s.head))
	if s.head = append(s.head, p[:n]...); n == len(p) {
		return nil
	}

	if s.file == nil {
		if s.file, err = os.CreateTemp(s.dir, "spool-*"); err != nil {
			return fmt.Errorf("create spool: %w", err)
		}
		s.writer = bufio.NewWriterSize(s.file, 64<<10)
	}
	_, err = s.writer.Write(p[n:])
	return err
}

// ReadAt implements io.ReaderAt.
func (s *spool) ReadAt(p []byte, offset int64) (int, error) {
	n := copy(p, s.head[min(offset, int64(len(s.head))):])
	if n == len(p) {
		return n, nil
	}
	if s.file == nil {
		return n, io.EOF
	}

	if err := s.writer.Flush(); err != nil {
		return n, err
	}
	more, err := s.file.ReadAt(p[n:], offset+int64(n)-spoolMemory)
	return n + more, err
}

func (s *spool) close() {
	if s.file != nil {
		s.file.Close()
		os.Remove(s.file.Name())
		s.file = nil
	}
}

// cellHeaderBytes precede the text of a spooled cell: row (4 bytes), length (4), column (2) and kind (1).
const cellHeaderBytes = 11

func (s *spool) writeCell(c cell) error {
	b := binary.LittleEndian.AppendUint32(s.scratch[:0], uint32(c.row))
	b = binary.LittleEndian.AppendUint32(b, uint32(len(c.text)))
	b = binary.LittleEndian.AppendUint16(b, uint16(c.column))
	s.scratch = append(append(b, byte(c.kind)), c.text...)
	return s.write(s.scratch)
}

// cellReader reads what writeCell wrote.
type cellReader struct {
	in     *bufio.Reader
	header [cellHeaderBytes]byte
	text   []byte
}

func (s *spool) readCells(start, end int64) *cellReader {
	return &cellReader{in: bufio.NewReaderSize(io.NewSectionReader(s, start, end-start), 64<<10)}
}

func (r *cellReader) next() (cell, error) {
	header := r.header[:]
	if _, err := io.ReadFull(r.in, header); err != nil {
		return cell{}, err
	}
	at := position{int(binary.LittleEndian.Uint32(header)), int(binary.LittleEndian.Uint16(header[8:]))}
	size := int(binary.LittleEndian.Uint32(header[4:]))

	r.text = slices.Grow(r.text[:0], size)[:size]
	_, err := io.ReadFull(r.in, r.text)
	return cell{at, string(r.text), cellKind(header[10])}, err
}

// stringTable holds a workbook's shared strings.
type stringTable struct {
	text  spool
	index spool // per string: offset<<lengthBits | length, in 8 bytes
}

const lengthBits = 21 // enough for maxTokenBytes

func (t *stringTable) add(s string) error {
	entry := binary.LittleEndian.AppendUint64(nil, uint64(t.text.size)<<lengthBits|uint64(len(s)))
	if err := t.index.write(entry); err != nil {
		return err
	}
	return t.text.write([]byte(s))
}

func (t *stringTable) get(number string) (string, error) {
	i, err := strconv.ParseInt(number, 10, 64)
	if err != nil || i < 0 || i >= t.index.size/8 {
		return "", damaged("a cell refers to a missing shared string")
	}

	var raw [8]byte
	if _, err := t.index.ReadAt(raw[:], 8*i); err != nil {
		return "", err
	}
	entry := binary.LittleEndian.Uint64(raw[:])
	text := make([]byte, entry&(1<<lengthBits-1))
	_, err = t.text.ReadAt(text, int64(entry>>lengthBits))
	return string(text), err
}

func (t *stringTable) close() {
	t.text.close()
	t.index.close()
}
