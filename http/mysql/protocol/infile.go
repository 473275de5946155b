package protocol

import (
	"io"
	"sync"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// File is the content of a client's file. It returns io.EOF only after the client's end mark, never for a lost
// connection. Unlike the rest of the package, it may be read by another goroutine.
type File struct {
	mu        sync.Mutex
	conn      *Conn
	left      int  // in the current packet
	continues bool // the current packet is full, so an empty one after it is not the end mark
	err       error
}

// RequestFile asks the client for the file of a LOAD DATA LOCAL. It must be read to its end before the response.
func (c *Conn) RequestFile(name string) *File {
	c.Write(append([]byte{0xfb}, c.Client.encode(name)...))
	return &File{conn: c}
}

func (f *File) Read(p []byte) (int, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for f.left == 0 && f.err == nil {
		size, err := f.conn.readHeader(StallTimeout)
		if size == 0 && !f.continues {
			f.err = io.EOF
		}
		f.left, f.continues = size, size == maxPayload
		f.check(err)
	}
	if f.err != nil {
		return 0, f.err
	}

	f.check(f.conn.socket.SetReadDeadline(time.Now().Add(StallTimeout)))
	n, err := f.conn.in.Read(p[:min(len(p), f.left)])
	f.left -= n
	f.check(err)
	return n, f.err
}

func (f *File) check(err error) {
	if err != nil {
		f.conn.readErr = err
		f.err = errs.New(errs.Canceled, "upload-interrupted", "the file did not arrive completely: %s", err.Error())
	}
}
