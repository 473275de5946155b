package source

// Bytes cannot prove a code page, but they can refute one. "Białko" in Windows-1250 reads as "Bia³ko" in Windows-1252,
// and "Москва" in Windows-1251 as "Ìîñêâà"; no language is written like that. "Dvořák" reads as "Dvoøák", which only a
// person can refute, so a guess always comes with a warning.

import (
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/assaydb/assay/storage/batch"
	"github.com/assaydb/assay/storage/errs"
)

// alternatives are the code pages that messages propose, most common first.
var alternatives = []Charset{
	"windows-1250", "windows-1251", "cp850", "mac-roman", "iso-8859-2", "windows-1253", "windows-1257", "cp852",
	"cp866", "koi8-r", "windows-1255", "windows-1256", "shift-jis", "gb18030", "euc-kr", "big5",
}

// mojibake matches a word that was decoded with the wrong code page.
var mojibake = regexp.MustCompile(strings.Join([]string{
	`[\x{fffd}\x{80}-\x{9f}\x{2500}-\x{25ff}\p{Co}]`, // unassigned, control or box drawing
	`\pL[^\pL\pM’‘´–—…°·•×±²®™\xa0\xad]\pL`,          // a symbol inside a word
	`[^\pL\pM]{3}`,        // a run of symbols
	`[À-ž]{5}|^[À-ž]{4}$`, // accents on every letter
	`\p{Ll}{2}[^\P{Lu}A-Z]$|\pL[ŠŽŸŒА-Я]\p{Ll}`,         // a capital inside a word
	`[A-Za-z][^\PL\p{Latin}µ]|[^\PL\p{Latin}µ][A-Za-z]`, // two scripts
}, "|"))

// A guess rests on a bounded sample.
const maxWords, maxWordBytes = 100, 64

// legacyWords returns the first distinct words of b that are not UTF-8, and counts the non-ASCII words that are.
func legacyWords(b []byte) (words []string, valid int) {
	seen := map[string]bool{}
	for word := range bytes.FieldsFuncSeq(b, func(r rune) bool { return r < utf8.RuneSelf && !isLetter(byte(r)) }) {
		isUTF8 := utf8.Valid(word)
		word = word[:min(len(word), maxWordBytes)]
		if slices.Max(word) < utf8.RuneSelf || seen[string(word)] {
			continue
		}

		if seen[string(word)] = true; isUTF8 {
			valid++
		} else {
			words = append(words, string(word))
		}
		if len(seen) == maxWords {
			break
		}
	}
	return words, valid
}

func (c Charset) decodeString(s string) string {
	text, _ := codePages[c].encoding.NewDecoder().String(s) // bad input becomes U+FFFD
	return text
}

// garbled returns the words that are implausible in the charset.
func (c Charset) garbled(words []string) []string {
	plausible := func(word string) bool { return !mojibake.MatchString(c.decodeString(word)) }
	return slices.DeleteFunc(slices.Clone(words), plausible)
}

// CheckCodePage refuses undeclared text that is evidently in a code page other than Windows-1252. The error shows a
// word as each plausible code page would read it.
func CheckCodePage(b []byte) error {
	return checkCodePage(b, func(word string) string {
		return fmt.Sprintf("line %d", lineAt(b, bytes.Index(b, []byte(word))))
	})
}

func checkCodePage(b []byte, placeOf func(word string) string) error {
	words, valid := legacyWords(b)
	garbled := Windows1252.garbled(words)
	if 4*valid > len(words) || len(words) < 2 || 5*len(garbled) < len(words) {
		return nil
	}

	const maxReadings = 5
	var readings []string
	for _, c := range alternatives {
		if 2*len(c.garbled(words)) < len(garbled) && len(readings) < maxReadings {
			readings = append(readings, fmt.Sprintf("encoding=%s reads %q", c, c.decodeString(garbled[0])))
		}
	}
	if len(readings) == 0 {
		return nil // stray bytes, which reject their records
	}
	return errs.New(errs.Meaning, "unknown-charset", "the file is not UTF-8, and %s would read %q in windows-1252",
		placeOf(garbled[0]), Windows1252.decodeString(garbled[0])).
		WithHint("declare the encoding: %s", strings.Join(readings, ", "))
}

func lineAt(b []byte, offset int) int {
	return 1 + max(bytes.Count(b[:offset], []byte("\n")), bytes.Count(b[:offset], []byte("\r")))
}

// DescribeAmbiguity names a character of b that Windows-1252 and another plausible code page read differently, or
// returns "". It quotes no words, which may be personal data.
func DescribeAmbiguity(b []byte) string {
	words, _ := legacyWords(b)
	for _, c := range alternatives {
		page, ok := codePages[c].encoding.(*charmap.Charmap)
		if !ok || len(c.garbled(words)) > 0 {
			continue
		}

		for i, x := range b {
			if ours, theirs := charmap.Windows1252.DecodeByte(x), page.DecodeByte(x); ours != theirs {
				return fmt.Sprintf("%q in line %d would be %q in %s", ours, lineAt(b, i), theirs, c)
			}
		}
		break // the likeliest alternative agrees
	}
	return ""
}

// LooksWindows1252 reports whether b is clearly Windows-1252: no high byte starts a valid UTF-8 sequence, all are
// assigned, each accented letter is next to another letter, and most words are plausible.
func LooksWindows1252(b []byte) bool {
	if batch.IsASCII(b) || refutesWindows1252(b) {
		return false
	}
	words, _ := legacyWords(b)
	return 2*len(Windows1252.garbled(words)) <= len(words)
}

// refutesWindows1252 is the part of LooksWindows1252 in which a single byte decides.
func refutesWindows1252(b []byte) bool {
	for i, c := range b {
		if c < 0x80 {
			continue
		}
		r, n := utf8.DecodeRune(b[i:])
		switch {
		case r != utf8.RuneError || n > 1:
			return true
		case charmap.Windows1252.DecodeByte(c) == utf8.RuneError:
			return true
		case c >= 0xc0 && c != 0xd7 && c != 0xf7 && !(i > 0 && isLetter(b[i-1])) && !(i+1 < len(b) && isLetter(b[i+1])):
			return true
		}
	}
	return false
}

// LooksUTF16 detects Latin-script UTF-16 without a byte order mark: most high bytes are zero and no low byte is. It
// returns "" otherwise.
func LooksUTF16(b []byte) Charset {
	b = b[:min(len(b), 4096)&^1]
	var zeros [2]int
	for i, c := range b {
		if c == 0 {
			zeros[i&1]++
		}
	}

	pairs := len(b) / 2
	switch {
	case pairs >= 4 && zeros[0] == 0 && 4*zeros[1] > 3*pairs:
		return UTF16LE
	case pairs >= 4 && zeros[1] == 0 && 4*zeros[0] > 3*pairs:
		return UTF16BE
	}
	return ""
}

func isLetter(c byte) bool { return c|0x20 >= 'a' && c|0x20 <= 'z' || c >= 0xc0 }
