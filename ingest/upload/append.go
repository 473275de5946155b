package upload

import (
	"context"
	"errors"
	"fmt"
	"hash"
	"io"
	"os"
	"syscall"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/failpoint"
	"github.com/assaydb/assay/storage/schema"
)

const (
	// SyncEvery is the number of bytes between syncs, and so the most that a crash during an append loses.
	SyncEvery      = 16 << 20
	bufferBytes    = 256 << 10
	lockTimeout    = 10 * time.Second
	interruptEvery = 50 * time.Millisecond
)

// Chunk is the data of one append.
type Chunk struct {
	Offset    int64 // the offset that the client assumes
	Body      io.Reader
	Length    int64     // of Body; -1 if unknown
	Sum       hash.Hash // optional; makes the append all or nothing
	Want      []byte    // the expected checksum
	Interrupt func()    // makes Body fail; called concurrently when a newer append arrives
}

// lock acquires an upload's write lock, interrupting any append in progress.
func (s *Store) lock(ctx context.Context, id schema.ID, interrupt func()) (*upload, error) {
	s.mu.Lock()
	u, err := s.find(id)
	s.mu.Unlock()
	if err != nil {
		return nil, err
	}
	if err := s.acquire(ctx, u); err != nil {
		return nil, err
	}

	s.mu.Lock()
	defer s.mu.Unlock()
	if u.removed {
		<-u.busy
		return nil, errs.New(errs.NotFound, "unknown-upload", "upload %s no longer exists", id)
	}
	u.interrupt = interrupt
	return u, nil
}

func (s *Store) acquire(ctx context.Context, u *upload) error {
	timeout, retry := time.After(lockTimeout), time.Tick(interruptEvery)
	for {
		s.mu.Lock()
		if u.interrupt != nil {
			u.interrupt() // repeated, because an interrupt between two reads has no effect
		}
		s.mu.Unlock()
		select {
		case u.busy <- struct{}{}:
			return nil
		case <-retry:
		case <-timeout:
			return errs.New(errs.Busy, "upload-locked", "upload %s is being written to by another request", u.ID)
		case <-ctx.Done():
			return errs.New(errs.Canceled, "canceled", "the request ended while it waited: %w", ctx.Err())
		}
	}
}

func (s *Store) unlock(u *upload) {
	s.mu.Lock()
	u.interrupt = nil
	s.mu.Unlock()
	<-u.busy
}

// Append appends a chunk. The returned offset is durable, even with an error. Without a checksum, the bytes received
// before a disconnect are retained.
func (s *Store) Append(ctx context.Context, id schema.ID, p Chunk) (Upload, error) {
	u, err := s.lock(ctx, id, p.Interrupt)
	if err != nil {
		return Upload{}, err
	}
	defer s.unlock(u)
	if err := u.checkAppend(&p); err != nil {
		return s.viewOf(u), err
	}
	err = u.receive(&p)
	return s.viewOf(u), err
}

func (s *Store) viewOf(u *upload) Upload {
	s.mu.Lock()
	defer s.mu.Unlock()
	return u.view()
}

func (u *upload) checkAppend(p *Chunk) error {
	switch {
	case u.store.commitOf(u) != nil:
		return errs.New(errs.Conflict, "upload-committed", "upload %s is committed: nothing can be added", u.ID)
	case p.Offset != u.offset:
		return errs.New(errs.Conflict, "offset-mismatch", "the upload is at byte %d, but the request starts at %d",
			u.offset, p.Offset).
			WithHint("get the offset with HEAD and resume from there")
	case p.Length > u.Length-u.offset:
		return errs.New(errs.TooLarge, "upload-overrun", "the request contains %d bytes, the upload announced %d more",
			p.Length, u.Length-u.offset)
	}
	return nil
}

// receive writes a chunk at the current offset.
func (u *upload) receive(p *Chunk) (err error) {
	f, err := os.OpenFile(u.store.path(u.ID, dataSuffix), os.O_WRONLY, 0)
	if err != nil {
		return diskError("write the upload", err)
	}
	defer func() { err = errors.Join(err, f.Close()) }()

	at, buf := u.offset, make([]byte, bufferBytes)
	var readErr error
	for readErr == nil {
		var n int
		n, readErr = readFull(p.Body, buf[:min(bufferBytes, u.Length-at+1)])
		if int64(n) > u.Length-at {
			readErr = errs.New(errs.TooLarge, "upload-overrun",
				"the request contains more than the %d bytes that the upload announced", u.Length)
			n = int(u.Length - at)
		}
		if _, err := f.WriteAt(buf[:n], at); err != nil {
			return diskError("write the upload", err)
		}

		failpoint.Hit("upload/bytes-written")
		at += int64(n)
		if p.Sum != nil {
			p.Sum.Write(buf[:n])
		} else if at-u.offset >= SyncEvery {
			if err := u.syncTo(f, at); err != nil {
				return err
			}
		}
	}

	if errors.Is(readErr, io.EOF) {
		readErr = nil
	}
	if p.Sum != nil {
		if readErr != nil {
			return readErr // a partial chunk cannot be verified
		}
		if string(p.Sum.Sum(nil)) != string(p.Want) {
			return ErrChecksum
		}
	}
	return errors.Join(u.syncTo(f, at), readErr)
}

// ErrChecksum reports a corrupted chunk, which is discarded entirely.
var ErrChecksum = errors.New("checksum mismatch: the request's data was discarded")

// readFull is io.ReadFull without the translation of io.EOF.
func readFull(r io.Reader, buf []byte) (n int, err error) {
	for n < len(buf) && err == nil {
		var m int
		m, err = r.Read(buf[n:])
		n += m
	}
	return n, err
}

// syncTo makes the bytes before at durable and advances the offset.
func (u *upload) syncTo(f *os.File, at int64) error {
	if at == u.offset {
		return nil
	}
	if err := f.Sync(); err != nil {
		return diskError("sync the upload", err)
	}

	failpoint.Hit("upload/bytes-synced")
	if err := u.writeOffset(at); err != nil {
		return diskError("sync the upload", err)
	}

	u.store.mu.Lock()
	defer u.store.mu.Unlock()
	u.offset, u.touched = at, time.Now()
	failpoint.Hit("upload/piece-counted")
	return nil
}

func diskError(doing string, err error) error {
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		return errs.New(errs.DiskFull, "disk-full", "no space left to %s: %w", doing, err).
			WithHint("free space and resume the upload")
	}
	return fmt.Errorf("%s: %w", doing, err)
}
