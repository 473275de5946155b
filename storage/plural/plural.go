// Package plural makes nouns and verbs in messages agree with a count.
package plural

import (
	"fmt"
	"strings"
)

type integer interface {
	~int | ~int8 | ~int16 | ~int32 | ~int64 | ~uint | ~uint8 | ~uint16 | ~uint32 | ~uint64
}

// Count returns n followed by a regular English noun: "1 segment", "0 deliveries", "2 batches".
func Count[N integer](n N, noun string) string {
	return fmt.Sprintf("%d %s", n, Pick(n, noun, pluralOf(noun)))
}

// Pick returns one if n is 1 and many otherwise. Use it for verbs and irregular nouns.
func Pick[N integer](n N, one, many string) string {
	if n == 1 {
		return one
	}
	return many
}

func pluralOf(noun string) string {
	if stem, ok := strings.CutSuffix(noun, "y"); ok && strings.TrimRight(stem, "aeiou") == stem {
		return stem + "ies"
	}

	for _, sibilant := range []string{"s", "x", "ch", "sh"} {
		if strings.HasSuffix(noun, sibilant) {
			return noun + "es"
		}
	}
	return noun + "s"
}
