package logstore

import (
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"sync/atomic"

	"github.com/hashicorp/raft"
	"go.etcd.io/bbolt"

	"github.com/assaydb/assay/storage/diskspace"
	"github.com/assaydb/assay/storage/failpoint"
)

// The logs bucket maps big-endian indexes to entries (see appendEntry); conf maps names to checksummed values.
var (
	logBucket  = []byte("logs")
	confBucket = []byte("conf")
	rangeKey   = []byte("assay-log-range") // first and last index, to detect lost entries
)

// Store is Raft's log store and stable store in one bbolt file. Every entry and value is checksummed.
type Store struct {
	db       *bbolt.DB
	path     string
	headroom int64
	reserved atomic.Int64 // bytes preallocated for the file
}

// headroomBytes is preallocated so that a node with a full disk can still vote and log the commands that free space.
const headroomBytes = 16 << 20

// ensureHeadroom renews the preallocation once half is used. If the disk is too full, the remainder has to suffice: a
// failed attempt would keep what it got, and leave no room for the snapshot that shortens the log.
func (s *Store) ensureHeadroom() {
	info, err := os.Stat(s.path)
	if err != nil || info.Size()+s.headroom/2 <= s.reserved.Load() {
		return
	}

	want := info.Size() + s.headroom
	if disk, known := diskspace.UsageOf(s.path); known && disk.Free < want-diskspace.Allocated(s.path)+s.headroom {
		return
	}
	if diskspace.Preallocate(s.path, want) == nil {
		s.reserved.Store(want)
	}
}

// UsedBytes returns the size of the pages that are in use. The file itself never shrinks.
func (s *Store) UsedBytes() (n int64) {
	_ = s.view(func(tx *bbolt.Tx) error { n = tx.Size(); return nil }) // a closed store uses nothing
	stats := s.db.Stats()
	return max(0, n-int64(stats.FreePageN+stats.PendingPageN)*boltPageBytes)
}

var (
	_ raft.LogStore          = (*Store)(nil)
	_ raft.StableStore       = (*Store)(nil)
	_ raft.MonotonicLogStore = (*Store)(nil)
)

// Open opens or creates the store. It verifies every entry, so corruption surfaces at startup and not when a follower
// needs the entry.
func Open(path string) (*Store, error) {
	db, err := openBolt(path)
	if err != nil {
		return nil, err
	}
	s := &Store{db: db, path: path, headroom: headroomBytes}
	if disk, known := diskspace.UsageOf(path); known {
		s.headroom = min(s.headroom, disk.Total/4)
	}
	s.ensureHeadroom()
	if err := s.verify(); err != nil {
		_ = db.Close()
		return nil, err
	}
	return s, nil
}

// Close closes the file.
func (s *Store) Close() error { return s.db.Close() }

// DisableSync gives up durability. It is for simulations and must be called before the first write.
func (s *Store) DisableSync() { s.db.NoSync = true }

// Corruptf returns a corruption error that names the file, for callers that find a stored value invalid.
func (s *Store) Corruptf(format string, args ...any) error {
	return corruptLog(s.path, format, args...)
}

func (s *Store) view(fn func(tx *bbolt.Tx) error) error {
	return guard(s.path, func() error { return s.db.View(fn) })
}

func (s *Store) update(fn func(tx *bbolt.Tx) error) error {
	err := guard(s.path, func() error { return s.db.Update(fn) })
	s.ensureHeadroom()
	return err
}

// verify reads every entry both by scan and by lookup, which exercise different parts of the tree.
func (s *Store) verify() error {
	return s.view(func(tx *bbolt.Tx) error {
		logs, conf := tx.Bucket(logBucket), tx.Bucket(confBucket)
		if logs == nil || conf == nil {
			return corruptLog(s.path, "a bucket is missing")
		}

		var first, last uint64
		err := logs.ForEach(func(k, v []byte) error {
			var l raft.Log
			if err := s.decodeEntry(k, v, &l); err != nil {
				return err
			}
			if first == 0 {
				first = l.Index
			} else if l.Index != last+1 {
				return corruptLog(s.path, "entry %d follows entry %d", l.Index, last)
			}

			last = l.Index
			if len(logs.Get(k)) != len(v) {
				return corruptLog(s.path, "entry %d cannot be found", last)
			}
			return nil
		})
		if err != nil {
			return err
		}

		if err := s.verifyRange(conf, first, last); err != nil {
			return err
		}

		return conf.ForEach(func(k, v []byte) error {
			_, err := s.decodeValue(k, v)
			return err
		})
	})
}

func (s *Store) verifyRange(conf *bbolt.Bucket, first, last uint64) error {
	raw := conf.Get(rangeKey)
	if raw == nil && last == 0 {
		return nil
	}
	v, err := s.decodeValue(rangeKey, raw)
	if err != nil {
		return err
	}
	if len(v) != 16 || binary.BigEndian.Uint64(v) != first || binary.BigEndian.Uint64(v[8:]) != last {
		return corruptLog(s.path, "it holds entries %d to %d, but %x were written", first, last, v)
	}
	return nil
}

// FirstIndex returns the index of the oldest entry, 0 for none.
func (s *Store) FirstIndex() (uint64, error) {
	return s.indexAt(func(c *bbolt.Cursor) ([]byte, []byte) { return c.First() })
}

// LastIndex returns the index of the newest entry, 0 for none.
func (s *Store) LastIndex() (uint64, error) {
	return s.indexAt(func(c *bbolt.Cursor) ([]byte, []byte) { return c.Last() })
}

func (s *Store) indexAt(move func(*bbolt.Cursor) ([]byte, []byte)) (index uint64, err error) {
	err = s.view(func(tx *bbolt.Tx) error {
		if k, _ := move(tx.Bucket(logBucket).Cursor()); k != nil {
			index = binary.BigEndian.Uint64(k)
		}
		return nil
	})
	return index, err
}

// IsMonotonic reports that the log has no gaps.
func (s *Store) IsMonotonic() bool { return true }

// GetLog reads one entry.
func (s *Store) GetLog(index uint64, l *raft.Log) error {
	return s.view(func(tx *bbolt.Tx) error {
		k := indexKey(index)
		v := tx.Bucket(logBucket).Get(k)
		if v == nil {
			return raft.ErrLogNotFound
		}
		return s.decodeEntry(k, v, l)
	})
}

// StoreLog stores one entry.
func (s *Store) StoreLog(l *raft.Log) error { return s.StoreLogs([]*raft.Log{l}) }

// StoreLogs writes entries with one sync and drops any entries after them. Those come from a write that completed after
// it had timed out, and would otherwise reappear on restart. With no entries it only syncs, which probes the disk.
func (s *Store) StoreLogs(logs []*raft.Log) error {
	if len(logs) == 0 {
		return s.update(func(*bbolt.Tx) error { return nil })
	}

	failpoint.Hit("catalog/to-be-logged")
	from, to := logs[0].Index, logs[len(logs)-1].Index
	err := s.update(func(tx *bbolt.Tx) error {
		b := tx.Bucket(logBucket)
		b.FillPercent = 0.95 // keys ascend
		first, last, err := s.readRange(tx)
		if err != nil {
			return err
		}
		if last != 0 && last+1 < from {
			return fmt.Errorf("entry %d would leave a gap after entry %d", from, last)
		}
		if err := deleteRange(b, from, last); err != nil {
			return err
		}

		for _, l := range logs {
			if err := b.Put(indexKey(l.Index), appendEntry(nil, l)); err != nil {
				return err
			}
		}

		if first == 0 || first > from {
			first = from
		}
		return writeRange(tx, first, to)
	})
	if err != nil {
		return fmt.Errorf("write entries %d to %d to %s: %w", logs[0].Index, logs[len(logs)-1].Index, s.path, err)
	}
	failpoint.Hit("catalog/logged")
	return nil
}

// DeleteRange deletes entries first through last, which must be a prefix or a suffix of the log.
func (s *Store) DeleteRange(first, last uint64) error {
	err := s.update(func(tx *bbolt.Tx) error {
		from, to, err := s.readRange(tx)
		if err != nil {
			return err
		}
		if err := deleteRange(tx.Bucket(logBucket), first, last); err != nil {
			return err
		}

		switch {
		case first <= from && last >= to:
			from, to = 0, 0
		case first <= from:
			from = max(from, last+1)
		case last >= to:
			to = min(to, first-1)
		default:
			return fmt.Errorf("it would leave a gap in entries %d to %d", from, to)
		}
		return writeRange(tx, from, to)
	})
	if err != nil {
		return fmt.Errorf("delete entries %d to %d from %s: %w", first, last, s.path, err)
	}
	return nil
}

// Anchor replaces all entries up to a snapshot's last index with one no-op and preserves the later ones. After
// installing a snapshot Raft deletes the whole log, yet still expects to find those later entries.
func (s *Store) Anchor(index, term uint64) error {
	err := s.update(func(tx *bbolt.Tx) error {
		first, last, err := s.readRange(tx)
		if err != nil {
			return err
		}

		b := tx.Bucket(logBucket)
		if err := deleteRange(b, first, index); err != nil {
			return err
		}
		if err := b.Put(indexKey(index),
			appendEntry(nil, &raft.Log{Index: index, Term: term, Type: raft.LogNoop})); err != nil {
			return err
		}
		return writeRange(tx, index, max(last, index))
	})
	if err != nil {
		return fmt.Errorf("anchor %s at a snapshot: %w", s.path, err)
	}
	return nil
}

// deleteRange seeks before each deletion, because a bbolt cursor may skip an entry after one. It seeks past the last
// deleted key so as not to rescan the emptied pages, which remain until the transaction ends.
func deleteRange(b *bbolt.Bucket, first, last uint64) error {
	c := b.Cursor()
	for k, _ := c.Seek(indexKey(first)); k != nil &&
		binary.BigEndian.Uint64(k) <= last; k, _ = c.Seek(indexKey(first)) {
		first = binary.BigEndian.Uint64(k) + 1
		if err := c.Delete(); err != nil {
			return err
		}
	}
	return nil
}

// readRange returns the recorded first and last index, or zeros for an empty log. A cursor is unsafe in a transaction
// that has deleted entries: in bbolt 1.5.0, Last never returns if all pages are empty.
func (s *Store) readRange(tx *bbolt.Tx) (first, last uint64, err error) {
	raw := tx.Bucket(confBucket).Get(rangeKey)
	if raw == nil {
		return 0, 0, nil
	}
	v, err := s.decodeValue(rangeKey, raw)
	if err != nil || len(v) != 16 {
		return 0, 0, errors.Join(err, corruptLog(s.path, "the range of its entries cannot be read"))
	}
	return binary.BigEndian.Uint64(v), binary.BigEndian.Uint64(v[8:]), nil
}

func writeRange(tx *bbolt.Tx, first, last uint64) error {
	v := binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(nil, first), last)
	return tx.Bucket(confBucket).Put(rangeKey, encodeValue(rangeKey, v))
}

func indexKey(index uint64) []byte { return binary.BigEndian.AppendUint64(nil, index) }
