package logstore

import (
	"encoding/binary"
	"errors"

	"github.com/zeebo/xxh3"
	"go.etcd.io/bbolt"
)

// ErrNotFound is returned for a missing key. hashicorp/raft matches on its exact text.
var ErrNotFound = errors.New("not found")

// Set stores a value durably.
func (s *Store) Set(key, val []byte) error {
	return s.update(func(tx *bbolt.Tx) error { return tx.Bucket(confBucket).Put(key, encodeValue(key, val)) })
}

// Get returns a value or ErrNotFound.
func (s *Store) Get(key []byte) (val []byte, err error) {
	err = s.view(func(tx *bbolt.Tx) error {
		raw := tx.Bucket(confBucket).Get(key)
		if raw == nil {
			return ErrNotFound
		}
		v, err := s.decodeValue(key, raw)
		val = append([]byte{}, v...)
		return err
	})
	return val, err
}

// SetUint64 stores a number.
func (s *Store) SetUint64(key []byte, val uint64) error {
	return s.Set(key, binary.BigEndian.AppendUint64(nil, val))
}

// GetUint64 returns a number or ErrNotFound.
func (s *Store) GetUint64(key []byte) (uint64, error) {
	v, err := s.Get(key)
	if err != nil {
		return 0, err
	}
	if len(v) != 8 {
		return 0, corruptLog(s.path, "value %q has %d bytes", key, len(v))
	}
	return binary.BigEndian.Uint64(v), nil
}

// encodeValue prefixes val with its checksum, seeded by the key.
func encodeValue(key, val []byte) []byte {
	return append(binary.LittleEndian.AppendUint64(nil, xxh3.HashSeed(val, xxh3.Hash(key))), val...)
}

// decodeValue verifies and strips the checksum.
func (s *Store) decodeValue(key, raw []byte) ([]byte, error) {
	if len(raw) < 8 || binary.LittleEndian.Uint64(raw) != xxh3.HashSeed(raw[8:], xxh3.Hash(key)) {
		return nil, corruptLog(s.path, "the value of %q does not match its checksum", key)
	}
	return raw[8:], nil
}
