package protocol

import (
	"bufio"
	"bytes"
	"errors"
	"io"
	"net"
	"os"
	"time"

	"github.com/assaydb/assay/storage/errs"
)

// A packet is a 3-byte length, a sequence number and a payload. The sequence starts at 0 with each command. A payload
// of maxPayload bytes continues in the next packet.
const (
	headerBytes = 4
	maxPayload  = 1<<24 - 1
)

// StallTimeout is how long a client may stall within a command.
const StallTimeout = time.Minute

// The commands that a server acts on.
const (
	ComQuit             = 0x01
	ComInitDB           = 0x02
	ComQuery            = 0x03
	ComFieldList        = 0x04
	ComStatistics       = 0x09
	ComProcessKill      = 0x0c
	ComPing             = 0x0e
	ComChangeUser       = 0x11
	ComStmtPrepare      = 0x16
	ComStmtExecute      = 0x17
	ComStmtSendLongData = 0x18
	ComStmtClose        = 0x19
	ComStmtReset        = 0x1a
	ComSetOption        = 0x1b
	ComResetConnection  = 0x1f
)

// Conn exchanges packets with one client. Writes are buffered until Flush or the next read.
type Conn struct {
	WriteTimeout    time.Duration // how long the client may stall while receiving
	Client, Results Charset       // of what the client sends and receives

	socket   net.Conn
	in       *bufio.Reader
	out      []byte
	sequence byte
	flushed  int64

	readErr, writeErr error // both stick, since the position in the stream is lost
}

// NewConn returns a Conn on a socket, which the caller closes.
func NewConn(socket net.Conn) *Conn {
	return &Conn{WriteTimeout: StallTimeout, socket: socket, in: bufio.NewReader(socket)}
}

// ReadCommand waits for the next command. It skips a command whose size admit refuses, because clients send all of it
// before they listen for the error. admit must refuse a full packet.
func (c *Conn) ReadCommand(idle time.Duration, admit func(size int) error) (command byte, body []byte, err error) {
	if err := c.Flush(); err != nil {
		return 0, nil, err
	}
	if c.sequence = 0; cap(c.out) > 16<<10 {
		c.out = nil
	}

	size, err := c.readHeader(idle)
	if err != nil {
		return 0, nil, err
	}
	if size == 0 {
		return 0, nil, Malformed("the command is empty")
	}
	if err := admit(size); err != nil {
		c.skip(size)
		return 0, nil, err
	}

	packet := make([]byte, size)
	_, c.readErr = io.ReadFull(c.in, packet)
	return packet[0], packet[1:], c.readErr
}

// skip discards a payload whose first header has been read, up to the 1 GiB that a client can send.
func (c *Conn) skip(size int) {
	for packets := 0; packets < 64 && c.readErr == nil; packets++ {
		if _, c.readErr = c.in.Discard(size); size < maxPayload {
			return
		}
		size, c.readErr = c.readHeader(StallTimeout)
	}
}

func (c *Conn) read(limit int, wait time.Duration) ([]byte, error) {
	var payload bytes.Buffer // grows with what arrives, not with what the header claims
	for {
		size, err := c.readHeader(wait)
		if err == nil && payload.Len()+size > limit {
			tooLarge := errs.New(errs.TooLarge, "packet-too-large", "the limit is %d bytes", limit)
			tooLarge.MySQL = 1153
			err = tooLarge
		}
		if err == nil {
			_, err = io.CopyN(&payload, c.in, int64(size))
		}
		if c.readErr = err; err != nil || size < maxPayload {
			return payload.Bytes(), err
		}
	}
}

func (c *Conn) readHeader(wait time.Duration) (size int, err error) {
	if c.readErr != nil {
		return 0, c.readErr
	}
	if err := errors.Join(c.Flush(), c.socket.SetReadDeadline(time.Now().Add(wait))); err != nil {
		return 0, err
	}

	var header [headerBytes]byte
	if _, err := io.ReadFull(c.in, header[:]); err != nil {
		return 0, err
	}
	if header[3] != c.sequence {
		return 0, Malformed("the packets are out of order")
	}
	c.sequence++
	return int(littleEndian(header[:3])), c.socket.SetReadDeadline(time.Now().Add(StallTimeout))
}

// Write buffers one payload.
func (c *Conn) Write(payload []byte) {
	for {
		n := min(len(payload), maxPayload)
		c.out = append(append(c.out, byte(n), byte(n>>8), byte(n>>16), c.sequence), payload[:n]...)
		c.sequence++
		if payload = payload[n:]; n < maxPayload {
			return
		}
	}
}

// Written returns the number of bytes sent or buffered so far.
func (c *Conn) Written() int64 { return c.flushed + int64(len(c.out)) }

// Flush sends what is buffered.
func (c *Conn) Flush() error {
	for rest := c.out; len(rest) > 0 && c.writeErr == nil; {
		n := min(len(rest), 2*flushBytes)
		if c.writeErr = c.socket.SetWriteDeadline(time.Now().Add(c.WriteTimeout)); c.writeErr == nil {
			_, c.writeErr = c.socket.Write(rest[:n])
		}
		rest = rest[n:]
		c.flushed += int64(n)
	}
	c.out = c.out[:0]
	return c.writeErr
}

// Watch calls gone, on another goroutine, if the client disconnects. Nothing may be read until stop has returned.
func (c *Conn) Watch(gone func()) (stop func()) {
	c.socket.SetReadDeadline(time.Time{}) //nolint:errcheck // then Peek fails too
	done := make(chan struct{})
	go func() {
		defer close(done)
		var err error
		for err == nil {
			_, err = c.in.Peek(c.in.Buffered() + 1) // look past pipelined commands
		}
		if !errors.Is(err, os.ErrDeadlineExceeded) && !errors.Is(err, bufio.ErrBufferFull) {
			gone()
		}
	}()

	return func() {
		c.socket.SetReadDeadline(time.Unix(1, 0)) //nolint:errcheck // as above
		<-done
	}
}

// Malformed returns the error for a packet that breaks the protocol.
func Malformed(why string) error {
	e := errs.New(errs.Invalid, "malformed-packet", "%s", why)
	e.MySQL = 1835
	return e
}
