package naming

import (
	"fmt"
	"strings"
)

// maxListed bounds the names in one message.
const maxListed = 50

// Abridge lists names for a message, and only counts those beyond the first fifty.
func Abridge(items []string) string {
	if more := len(items) - maxListed; more > 0 {
		return fmt.Sprintf("%s and %d more", strings.Join(items[:maxListed], ", "), more)
	}
	return strings.Join(items, ", ")
}
