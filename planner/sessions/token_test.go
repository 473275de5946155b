package sessions_test

import (
	"bytes"
	"compress/flate"
	"encoding/base64"
	"encoding/binary"
	"encoding/hex"
	"flag"
	"fmt"
	"hash/crc32"
	"math/rand/v2"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/assaydb/assay/planner/sessions"
	"github.com/assaydb/assay/storage/decimal"
	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/schema"
)

var rewrite = flag.Bool("rewrite", false, "rewrite the golden token")

// sample has a value of every type that a variable can have.
func sample() *sessions.State {
	s := (*sessions.State)(nil).Clone()
	s.Settings["time_zone"] = schema.TextValue("Europe/Vienna")
	s.Settings["max_execution_time"] = schema.IntValue(schema.TypeInt64, 2500)
	s.Prepared["top"] = sessions.Prepared{
		Text: "SELECT test_code, COUNT(*) AS n FROM labs WHERE collected_at >= ? GROUP BY test_code ORDER BY n " +
			"DESC LIMIT ?",
	}
	s.Prepared["größte"] = sessions.Prepared{Text: `SELECT MAX("value") FROM labs`, AnsiQuotes: true}
	for i, v := range []schema.Value{
		schema.BoolValue(true), schema.IntValue(schema.Type{Kind: schema.Int8}, -128),
		schema.IntValue(schema.TypeInt64, -1<<63), schema.IntValue(schema.TypeUint64, -1),
		schema.WideValue(schema.DecimalType(6, 3), decimal.FromInt64(2850)),
		schema.WideValue(schema.DecimalType(38, 4), decimal.Pow10(37)), schema.FloatValue(1e-300),
		schema.IntValue(schema.TypeDate, 20_000), schema.IntValue(schema.TypeTimestamp, 1_735_689_600_000_001),
		schema.IntValue(schema.TypeTime, -5), schema.TextValue("é\x00'"),
		{Type: schema.TypeJSON, S: `{"a":[1]}`},
		schema.TextValue(""),
	} {
		s.SetVariable(fmt.Sprintf("v%02d", i), v)
	}
	return s
}

func packed(t testing.TB, s *sessions.State) string {
	t.Helper()
	if err := s.Pack(); err != nil {
		t.Fatal(err)
	}
	return s.Token()
}

// TestGolden decodes a token from the first release and pins the uncompressed bytes. Compression may change.
func TestGolden(t *testing.T) {
	const file = "testdata/token-v1.txt"
	token := packed(t, sample())
	if *rewrite {
		if err := os.WriteFile(file, []byte(token+"\n"+hex.EncodeToString(unpack(t, token))+"\n"), 0o644); err != nil {
			t.Fatal(err)
		}
	}

	raw, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}

	kept, plain, _ := strings.Cut(strings.TrimSpace(string(raw)), "\n")
	if got := hex.EncodeToString(unpack(t, token)); got != plain {
		t.Errorf("the state's bytes changed:\n got %s\nwant %s", got, plain)
	}

	got, err := sessions.Parse(kept)
	if err != nil || !reflect.DeepEqual(got.Clone(), sample()) {
		t.Errorf("the kept token gives %+v, %v", got, err)
	}
}

// unpack returns the state's own bytes.
func unpack(t *testing.T, token string) []byte {
	t.Helper()
	all, err := base64.RawURLEncoding.DecodeString(token)
	if err != nil || len(all) < 6 || all[0] != 1 {
		t.Fatalf("token %q: %v", token, err)
	}
	if all[1] == 0 {
		return all[6:]
	}

	var out bytes.Buffer
	if _, err := out.ReadFrom(flate.NewReaderDict(bytes.NewReader(all[6:]), []byte(sessions.Dictionary))); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// pack wraps arbitrary bytes in a token with a valid checksum.
func pack(raw []byte, deflate bool) string {
	out := binary.LittleEndian.AppendUint32([]byte{1, 0}, crc32.Checksum(raw, crc32.MakeTable(crc32.Castagnoli)))
	if deflate {
		var b bytes.Buffer
		w, _ := flate.NewWriterDict(&b, flate.BestCompression, []byte(sessions.Dictionary))
		w.Write(raw)
		w.Close()
		out[1], raw = 1, b.Bytes()
	}
	return base64.RawURLEncoding.EncodeToString(append(out, raw...))
}

func TestRefusals(t *testing.T) {
	good := packed(t, sample())
	newer, _ := base64.RawURLEncoding.DecodeString(good)
	newer[0] = 2
	variable := func(kind byte, payload ...byte) string { // @x of a type
		return pack(append([]byte{0, 1, 1, 'x', kind, 0, 0, 0}, append(payload, 0)...), false)
	}
	if _, err := sessions.Parse(variable(byte(schema.Boolean), 2)); err != nil {
		t.Fatalf("true: %v", err)
	}

	for name, c := range map[string]struct{ token, want string }{
		"no base64":         {"a+/=", "invalid characters"},
		"short":             {"AQAB", "is cut short"},
		"newer":             {base64.RawURLEncoding.EncodeToString(newer), "a newer version"},
		"too long":          {strings.Repeat("A", sessions.MaxTokenBytes+1), "at most 3900"},
		"bomb":              {pack(make([]byte, 2_000_000), true), "unpacks to more than 16384 bytes"},
		"endless count":     {pack([]byte{0xff, 0xff, 0xff, 0xff, 0x0f}, false), "is damaged"},
		"nothing":           {pack(nil, false), "is damaged"},
		"bytes left":        {pack([]byte{0, 0, 0, 9}, false), "is damaged"},
		"names not sorted":  {pack([]byte{0, 0, 2, 1, 'b', 0, 1, 'x', 1, 'a', 0, 1, 'x'}, false), "is damaged"},
		"name twice":        {pack([]byte{0, 0, 2, 1, 'a', 0, 1, 'x', 1, 'a', 0, 1, 'x'}, false), "is damaged"},
		"no UTF-8":          {pack([]byte{0, 0, 1, 1, 0xff, 0, 1, 'x'}, false), "is damaged"},
		"truth value 3":     {variable(byte(schema.Boolean), 6), "is damaged"},
		"TINYINT 200":       {variable(byte(schema.Int8), 0x90, 3), "is damaged"},
		"day past 9999":     {variable(byte(schema.Date), binary.AppendVarint(nil, 1<<40)...), "is damaged"},
		"binary":            {variable(byte(schema.Binary), 0), "is damaged"},
		"no type":           {variable(99, 0), "is damaged"},
		"JSON that is none": {variable(byte(schema.JSON), 1, '{'), "is damaged"},
	} {
		if _, err := sessions.Parse(c.token); !errs.Is(err, errs.Invalid) || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: %v", name, err)
		}
	}

	for i := range good { // changing one character never yields a different session
		for _, c := range "Aq_9" {
			if s, err := sessions.Parse(good[:i] + string(c) + good[i+1:]); err == nil &&
				!reflect.DeepEqual(s.Clone(), sample()) {
				t.Fatalf("with %c as character %d the token says %+v", c, i, s)
			}
		}
	}
}

// TestSizeLimit fills a session until it is refused and checks that the error lists the largest entries.
func TestSizeLimit(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	s, last := sample(), ""
	for i := range 1000 {
		text := make([]byte, 60)
		for k := range text {
			text[k] = byte('!' + r.IntN(90))
		}

		s = s.Clone()
		s.Prepared[fmt.Sprintf("p%d", i)] = sessions.Prepared{Text: string(text)}
		err := s.Pack()
		if token := s.Token(); err == nil {
			if len(token) > sessions.MaxTokenBytes {
				t.Fatalf("a token of %d bytes", len(token))
			}
			last = token
			continue
		}

		if !errs.Is(err, errs.Limit) || !strings.Contains(err.Error(), `"top" with 108 characters`) ||
			!strings.Contains(err.Error(), "DEALLOCATE PREPARE") {
			t.Errorf("%v", err)
		}
		if _, err := sessions.Parse(last); err != nil || i < 20 {
			t.Errorf("%d statements fitted, and came back with %v", i, err)
		}
		return
	}
	t.Error("a session without end")
}

func TestEmpty(t *testing.T) {
	token := packed(t, (*sessions.State)(nil).Clone())
	if len(token) > 16 {
		t.Fatalf("%q", token)
	}
	if s, err := sessions.Parse(token); err != nil || len(s.Prepared)+len(s.Settings)+len(s.Variables) > 0 {
		t.Errorf("%+v, %v", s, err)
	}
	if s, err := sessions.Parse(""); s != nil || err != nil {
		t.Errorf("%+v, %v", s, err)
	}
}

// FuzzParse checks that Parse never panics and that accepted states round-trip.
func FuzzParse(f *testing.F) {
	f.Add(packed(f, sample()), []byte{0, 0, 0})
	f.Add("", []byte{0, 1, 1, 'x', 1, 0, 0, 0, 2, 0})
	f.Fuzz(func(t *testing.T, token string, raw []byte) {
		for _, text := range []string{token, pack(raw, false), pack(raw, true)} {
			s, err := sessions.Parse(text)
			if err != nil || s == nil {
				if err != nil && !errs.Is(err, errs.Invalid) {
					t.Fatal(err)
				}
				continue
			}

			again := s.Clone()
			if err := again.Pack(); errs.Is(err, errs.Limit) {
				continue // the input was compressed better than Pack does
			} else if err != nil {
				t.Fatal(err)
			}

			back, err := sessions.Parse(again.Token())
			if err != nil || fmt.Sprintf("%+v", back.Clone()) != fmt.Sprintf("%+v", s.Clone()) {
				t.Fatalf("%+v came back as %+v, %v", s, back, err)
			}
		}
	})
}

func BenchmarkPack(b *testing.B) {
	s := sample()
	b.ReportAllocs()
	for b.Loop() {
		packed(b, s)
	}
}

func BenchmarkParse(b *testing.B) {
	token := packed(b, sample())
	b.ReportAllocs()
	for b.Loop() {
		if _, err := sessions.Parse(token); err != nil {
			b.Fatal(err)
		}
	}
}
