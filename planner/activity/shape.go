package activity

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/zeebo/xxh3"
)

const maxStatementBytes = 2 << 10

var (
	listOfValues = regexp.MustCompile(`\(\?(, ?\?)+\)`)
	listOfRows   = regexp.MustCompile(`\(\?\)(, ?\(\?\))+`)
)

// shapeOf shortens the lists of a statement without literals, whose length tells how many patients or rows they named.
// It also returns Query.Shape.
func shapeOf(statement string) (text, shape string) {
	if strings.Contains(statement, "(?") {
		statement = listOfValues.ReplaceAllLiteralString(statement, "(?)")
		statement = listOfRows.ReplaceAllLiteralString(statement, "(?)")
	}
	shape = strconv.FormatUint(xxh3.HashString(strings.ToLower(strings.ReplaceAll(statement, " ", ""))), 36)
	if len(statement) > maxStatementBytes {
		statement = strings.ToValidUTF8(statement[:maxStatementBytes], "") + " ..."
	}
	return statement, shape
}
