// Package remedy says what to do about an error that has no hint of its own. An error that knows more about its case
// than its code tells should use WithHint instead. A test in cmd/assay requires one or the other of every error.
//
// Test it with: make test PKG=./http/server/download
package remedy

import (
	_ "embed"
	"iter"
	"maps"
	"strings"
	"sync"
)

//go:embed remedies.txt
var text string

var byCode = sync.OnceValue(func() map[string]string { return maps.Collect(All()) })

// For returns the advice for an error code, or "". It depends on nothing but the code, so it reveals nothing more.
func For(code string) string { return byCode()[code] }

// All yields each code with its advice.
func All() iter.Seq2[string, string] {
	return func(yield func(code, advice string) bool) {
		var codes []string
		for line := range strings.Lines(text) {
			switch line[0] {
			case '#':
			case '\t':
				for _, code := range codes {
					if !yield(code, strings.TrimSpace(line)) {
						return
					}
				}
				codes = nil
			default:
				codes = append(codes, strings.Fields(line)...)
			}
		}
	}
}
