package logstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/fnv"
	"io"
	"os"
	"path/filepath"
	"runtime/debug"
	"time"

	"github.com/assaydb/assay/storage/errs"
	"go.etcd.io/bbolt"
	bolterrs "go.etcd.io/bbolt/errors"
)

// boltPageBytes is fixed so that the layout, and the position of the two meta pages, is the same on every machine.
const boltPageBytes = 4096

// Layout of a meta page: magic, version, page size, flags (4 bytes each); root, its sequence, freelist, high-water
// mark, transaction ID, checksum (8 bytes each).
const (
	metaMagic     = 0xED0CDAED
	metaRoot      = 16
	metaHighWater = 40
	metaTx        = 48
	metaBytes     = 64
)

// openBolt validates and opens the file, creating it atomically if necessary.
func openBolt(path string) (*bbolt.DB, error) {
	if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
		if err := createBolt(path); err != nil {
			return nil, err
		}
	}
	if err := checkMetaPages(path); err != nil {
		return nil, err
	}
	if err := checkPages(path); err != nil {
		return nil, err
	}
	return openUnchecked(path)
}

func openUnchecked(path string) (db *bbolt.DB, err error) {
	// The freelist is rebuilt from the tree, which leaves one less structure for a flipped bit to corrupt.
	opts := &bbolt.Options{
		Timeout:        time.Second,
		PageSize:       boltPageBytes,
		NoFreelistSync: true,
		FreelistType:   bbolt.FreelistMapType,
	}
	err = guard(path, func() error {
		db, err = bbolt.Open(path, 0o600, opts)
		return err
	})
	if errors.Is(err, bolterrs.ErrTimeout) {
		return nil, errs.New(errs.Conflict, "in-use", "open %s: another process holds it", path).
			WithHint("stop the node that uses this directory")
	}

	if err != nil && errs.KindOf(err) == errs.Internal {
		return nil, fmt.Errorf("open %s: %w", path, err)
	}
	return db, err
}

// createBolt creates the file under a temporary name, because a half-written file would look like a corrupt one.
func createBolt(path string) error {
	tmp := path + ".new"
	if err := os.RemoveAll(tmp); err != nil {
		return err
	}

	db, err := openUnchecked(tmp)
	if err != nil {
		return err
	}

	err = db.Update(func(tx *bbolt.Tx) error {
		_, err := tx.CreateBucket(logBucket)
		if err == nil {
			_, err = tx.CreateBucket(confBucket)
		}
		return err
	})
	if err := errors.Join(err, db.Close()); err != nil {
		return fmt.Errorf("create %s: %w", path, err)
	}

	if err := os.Rename(tmp, path); err != nil {
		return err
	}
	return SyncDir(filepath.Dir(path))
}

// SyncDir makes the creation or renaming of files in dir durable.
func SyncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	return errors.Join(d.Sync(), d.Close())
}

// checkMetaPages verifies both meta pages. If the newer one is corrupt, bbolt silently falls back to the older and
// loses the last acknowledged write. The metadata fits in one sector, so a bad checksum is never just a torn write.
func checkMetaPages(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()

	for page := range int64(2) {
		var meta [metaBytes]byte
		if _, err := f.ReadAt(meta[:], page*boltPageBytes+pageHeaderBytes); err != nil && !errors.Is(err, io.EOF) {
			return fmt.Errorf("read %s: %w", path, err)
		}

		h := fnv.New64a()
		_, _ = h.Write(meta[:metaBytes-8])
		if binary.NativeEndian.Uint32(meta[:]) != metaMagic ||
			h.Sum64() != binary.NativeEndian.Uint64(meta[metaBytes-8:]) {
			return corruptLog(path, "meta page %d does not match its checksum", page)
		}

		// Touching the missing part of a truncated, memory-mapped file would crash the process.
		if info, err := f.Stat(); err != nil || int64(binary.NativeEndian.Uint32(meta[8:])) != boltPageBytes ||
			info.Size() < usedBytes(meta[:]) {
			return corruptLog(path, "the file is truncated or has the wrong page size")
		}
	}
	return nil
}

// usedBytes returns the end of the pages in use. The file may be longer.
func usedBytes(meta []byte) int64 {
	return int64(binary.NativeEndian.Uint64(meta[metaHighWater:])) * boltPageBytes
}

func corruptLog(path, format string, args ...any) error {
	return errs.New(errs.Corrupt, "corrupt-log", "raft log %s is damaged: %s", path, fmt.Sprintf(format, args...)).
		WithHint(
			"move the directory away, then restore this node from the mirror (assay restore) or rejoin the cluster")
}

// guard converts the panics and memory faults that corrupt pages cause in bbolt into an error naming the file.
func guard(path string, fn func() error) (err error) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() {
		if p := recover(); p != nil {
			err = corruptLog(path, "%v", p)
		}
	}()
	return fn()
}
