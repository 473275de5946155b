package protocol

import (
	"bytes"
	"fmt"
	"io"
	"net"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
	"github.com/assaydb/assay/storage/timefmt"
)

// tape is a socket that reads given bytes and keeps what is written.
type tape struct {
	net.Conn
	in, out bytes.Buffer
}

func (s *tape) Read(p []byte) (int, error)     { return s.in.Read(p) }
func (s *tape) Write(p []byte) (int, error)    { return s.out.Write(p) }
func (*tape) SetReadDeadline(time.Time) error  { return nil }
func (*tape) SetWriteDeadline(time.Time) error { return nil }

func reading(input []byte) *Conn { return NewConn(&tape{in: *bytes.NewBuffer(input)}) }

func TestPayloadsAroundThePacketLimit(t *testing.T) {
	for _, size := range []int{0, maxPayload - 1, maxPayload, maxPayload + 1} {
		w, payload := reading(nil), bytes.Repeat([]byte{7}, size)
		w.Write(payload)
		w.Write([]byte("next"))

		r := reading(w.out)
		for _, want := range [][]byte{payload, []byte("next")} {
			if got, err := r.read(2*maxPayload, 0); err != nil || !bytes.Equal(got, want) {
				t.Errorf("size %d: read %d bytes, %v", size, len(got), err)
			}
		}
	}
}

func TestLargeLoginIsRefusedUnread(t *testing.T) {
	if _, err := reading([]byte{0, 0, 2, 1}).Greet(1, "8", nil); !errs.Is(err, errs.TooLarge) {
		t.Fatal(err)
	}
}

func TestFileNeedsItsEndMark(t *testing.T) {
	const whole = "\x02\x00\x00\x01ab" + "\x01\x00\x00\x02c" + "\x00\x00\x00\x03"
	for n := range len(whole) + 1 {
		got, err := io.ReadAll(reading([]byte(whole[:n])).RequestFile("f"))
		if (err == nil) != (n == len(whole)) || err == nil && string(got) != "abc" {
			t.Errorf("after %d bytes: %q, %v", n, got, err)
		}
	}
}

func TestRowsOfEveryEncoding(t *testing.T) {
	number := schema.TypeInt64
	dict := &batch.Dictionary{Values: &batch.Vector{Type: number, Len: 2, I: []int64{9, 7}}}
	flat := &batch.Vector{Type: number, Len: 4, I: []int64{7, 7, 0, 9}, Valid: []byte{1, 1, 0, 1}}
	coded := &batch.Vector{Type: number, Enc: batch.Dict, Len: 4, Valid: flat.Valid}
	coded.Dict, coded.Codes = dict, []int32{1, 1, 0, 0}
	runs := &batch.Vector{Type: number, Enc: batch.Runs, Len: 4, Valid: []byte{1, 0, 1}}
	runs.I, runs.Ends = []int64{7, 0, 9}, []int32{2, 3, 4}

	c := reading(nil)
	w := c.NewRowWriter([]batch.Field{{Type: number}}, Text, nil)
	for i, v := range []*batch.Vector{coded, coded, flat, coded, runs} {
		c.out, c.sequence = nil, 254
		size := w.Encode(&batch.Batch{Cols: []*batch.Vector{v}, Len: 4})
		const want = "\x02\x00\x00\xfe\x017\x02\x00\x00\xff\x017\x01\x00\x00\x00\xfb\x02\x00\x00\x01\x019"
		if err := w.Send(); err != nil || string(c.out) != want || size != len(want) {
			t.Errorf("batch %d: %q of %d bytes, %v", i, c.out, size, err)
		}
	}
}

func TestParams(t *testing.T) {
	zone := timefmt.NewZone(time.FixedZone("", 3600))
	for want, typeAndValue := range map[string]string{
		"-2":                          "\x02\x00\xfe\xff",
		"65534":                       "\x02\x80\xfe\xff",
		"1.5":                         "\x04\x00\x00\x00\xc0\x3f",
		"-0.010":                      "\xf6\x00\x06-0.010",
		"12345678901234567890.1":      "\xf6\x00\x1612345678901234567890.1",
		"2024-02-29":                  "\x0a\x00\x04\xe8\x07\x02\x1d",
		"2025-02-29 00:00:00.000000":  "\x0a\x00\x04\xe9\x07\x02\x1d",
		"2024-02-29T00:02:03.000004Z": "\x0c\x00\x0b\xe8\x07\x02\x1d\x01\x02\x03\x04\x00\x00\x00",
		"-26:03:04":                   "\x0b\x00\x08\x01\x01\x00\x00\x00\x02\x03\x04",
	} {
		p, head := Params{Count: 1}, strings.Repeat("\x00", 6)
		for _, body := range []string{head + "\x01" + typeAndValue, head + "\x00" + typeAndValue[2:]} {
			if got, err := p.Decode([]byte(body), zone, UTF8); err != nil || fmt.Sprint(got["1"]) != want {
				t.Errorf("got %v, %v; want %s", got, err, want)
			}
			if _, err := p.Decode([]byte(body[:len(body)-1]), zone, UTF8); err == nil {
				t.Errorf("%s: a truncated value was accepted", want)
			}
		}
	}
}

func TestLatin1RoundTrips(t *testing.T) {
	for b := range 256 {
		text := string([]byte{byte(b)})
		if got, lossy := appendLatin1(nil, []byte(Latin1.Decode(text))); string(got) != text || lossy {
			t.Errorf("%q became %q", text, got)
		}
	}
}

func FuzzClientPackets(f *testing.F) {
	f.Add(slices.Concat(appendFixed(nil, uint64(offered), 4), make([]byte, 28), []byte("u\x00\x00d\x00p\x00\x02\x01a")))
	f.Add([]byte("\x00\x01\x00\x00\x00\x00\x01\xf6\x00\x0c\x00\x031e9\xfe\xff\xff\xff\xff\xff\xff\xff\xff"))
	f.Fuzz(func(t *testing.T, packet []byte) {
		login, params := Login{Capabilities: offered}, Params{Count: 2}
		_, err := params.Decode(packet, nil, UTF8)
		for _, err := range []error{err, login.ChangeUser(packet), login.parse(packet), params.AddLongData(packet)} {
			if err != nil && !errs.Is(err, errs.Invalid) {
				t.Fatal(err)
			}
		}
	})
}
