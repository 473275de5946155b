package mirror

import (
	"bytes"
	"encoding/hex"
	"os"
	"strings"
	"testing"
)

// TestEntryGolden pins the stored form of a log entry, which must stay readable.
func TestEntryGolden(t *testing.T) {
	got := hex.EncodeToString(AppendEntry(nil, 0x0102030405060708, []byte("command")))
	want, err := os.ReadFile("testdata/entry.hex")
	if err != nil {
		t.Fatal(err)
	}
	if strings.TrimSpace(string(want)) != got {
		t.Fatalf("got  %s\nwant %s", got, want)
	}
}

func FuzzDecodeEntry(f *testing.F) {
	first := AppendEntry(nil, 7, []byte("command"))
	f.Add(first, uint8(0))
	f.Add(AppendEntry(bytes.Clone(first), 8, nil), uint8(1))
	f.Add([]byte("ASCL\x01"), uint8(0))
	f.Fuzz(func(t *testing.T, b []byte, more uint8) {
		entries, err := logObject{first: 7, last: 7 + uint64(more)}.decode(b)
		var again []byte
		for _, e := range entries {
			again = AppendEntry(again, e.index, e.command)
		}
		if err == nil && !bytes.Equal(again, b) {
			t.Fatal("two forms of one batch")
		}
	})
}
