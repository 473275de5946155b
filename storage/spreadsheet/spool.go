package spreadsheet

import (
	"bufio"
	"encoding/binary"
	"fmt"
	"io"
	"os"
	"strconv"
)

// spoolMemory is how much of a spool stays in memory.
const spoolMemory = 2 << 20

// spool is an append-only buffer that overflows into a temporary file. Its start stays in memory, because frequent
// shared strings tend to occur early.
type spool struct {
	dir    string
	head   []byte
	file   *os.File
	writer *bufio.Writer
	size   int64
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
	}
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
