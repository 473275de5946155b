package naming

import (
	"fmt"
	"strings"
)

// maxListed bounds the names in one message.
const maxListed = 50

// Abridge lists names for a message, and only counts those beyond the first fifty.
func Abridge(items []string) string { return AbridgeTo(maxListed, items) }

// AbridgeTo is Abridge with another limit.
func AbridgeTo(most int, items []string) string {
	if more := len(items) - most; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(items[:most], ", "), more)
	}
	return strings.Join(items, ", ")
}
