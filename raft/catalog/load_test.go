package catalog_test

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/errs"
)

// deliveriesFrame is the kind of the frames that hold deliveries.
const deliveriesFrame = 6

// manyFrames is a machine whose snapshot has several frames of deliveries.
func manyFrames(t *testing.T) *catalog.Machine {
	m := withTable(t)
	var cmds [][]byte
	for n := range 9000 {
		cmds = append(cmds, bulk(n+1, 1))
	}
	m.ApplyBatch(cmds, func(_ int, _ catalog.Result, err error) {
		if err != nil {
			t.Fatal(err)
		}
	})
	return m
}

// deliveries returns the offsets of the entry frames by frame number.
func deliveries(b []byte, checksum int) (numbers, offsets []int) {
	for number, at := 0, magicBytes; at < len(b); number++ {
		if b[at] == deliveriesFrame {
			numbers, offsets = append(numbers, number), append(offsets, at)
		}
		at += headBytes + int(binary.LittleEndian.Uint32(b[at+1:])) + checksum
	}
	return numbers, offsets
}

// The state hash does not cover the secondary indexes, so this test applies the same commands to the original and the
// loaded catalog.
func TestLoadRebuildsIndexes(t *testing.T) {
	m, other := manyFrames(t), catalog.New()
	if err := other.Load(bytes.NewReader(save(t, m))); err != nil {
		t.Fatal(err)
	}

	for _, m := range []*catalog.Machine{m, other} {
		for n := 1; n < 9000; n += 7 {
			if _, ok := m.Snapshot().Delivery(id(n)); !ok {
				t.Fatalf("delivery %d cannot be found", n)
			}
		}
		for n := 1; n < 9000; n += 50 { // replaces an earlier delivery
			res := apply(t, m, commit(1, 20_000+n, fmt.Sprintf("H%04d", n%200), fmt.Sprintf("2025-%05d", n/200), 2*day))
			if len(res.Delivery.Replaced) != 1 || res.Delivery.Replaced[0] != id(n) {
				t.Fatalf("delivery %d replaced %v", n, res.Delivery.Replaced)
			}
		}
		apply(t, m, &catalog.PurgeExpired{Now: 20 * day})
	}

	a, b := m.Snapshot(), other.Snapshot()
	if a.StateHash() != b.StateHash() || a.Totals(1) != b.Totals(1) || !bytes.Equal(save(t, m), save(t, other)) {
		t.Fatal("the loaded catalog went another way")
	}

	segments := func(s *catalog.Snapshot) (n int) {
		for range s.Segments(1) {
			n++
		}
		return n
	}
	if n := segments(a); n != segments(b) || int64(n) != a.Totals(1).Segments {
		t.Fatalf("%d live segments, %d in the loaded catalog, %d counted", n, segments(b), a.Totals(1).Segments)
	}
}

// The test corrupts two frames that are decoded concurrently, and the length of the next.
func TestFirstCorruptionIsReported(t *testing.T) {
	b := save(t, manyFrames(t))
	numbers, offsets := deliveries(b, sumBytes)
	if len(numbers) < 3 {
		t.Fatalf("only %d frames of deliveries", len(numbers))
	}

	b[offsets[0]+headBytes+1000] ^= 1
	b[offsets[1]+headBytes+10] ^= 1
	b[offsets[2]+4] ^= 0x80
	err := catalog.New().Load(bytes.NewReader(b))
	if want := fmt.Sprintf("frame %d (deliveries) at byte %d: its checksum",
		numbers[0], offsets[0]); !errs.Is(err, errs.Corrupt) || !strings.Contains(err.Error(), want) {
		t.Fatalf("%v, want %s", err, want)
	}
}

// The test swaps and repeats frames, with valid checksums.
func TestDeliveriesOutOfOrder(t *testing.T) {
	b := unsummed(save(t, manyFrames(t)))
	_, at := deliveries(b, 0)
	first, second := b[at[0]:at[1]], b[at[1]:at[2]]
	for name, frames := range map[string][]byte{
		"swapped":  slices.Concat(second, first),
		"repeated": slices.Concat(first, first, second),
	} {
		err := catalog.New().Load(bytes.NewReader(summed(slices.Concat(b[:at[0]], frames, b[at[2]:]))))
		if !errs.Is(err, errs.Corrupt) || !strings.Contains(err.Error(), "out of order") {
			t.Errorf("%s: %v", name, err)
		}
	}
}
