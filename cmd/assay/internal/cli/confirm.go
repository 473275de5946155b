package cli

import (
	"bufio"
	"context"
	"fmt"
	"strings"
)

// Confirm asks a question, and reports whether the answer is yes.
func (t Terminal) Confirm(ctx context.Context, question string) (bool, error) {
	fmt.Fprintf(t.Err, "%s Type yes: ", question)

	answer := make(chan string, 1)
	go func() { // a read cannot be interrupted
		line, _ := bufio.NewReader(t.In).ReadString('\n')
		answer <- strings.TrimSpace(line)
	}()

	select {
	case <-ctx.Done():
		return false, ctx.Err()
	case text := <-answer:
		return strings.EqualFold(text, "yes"), nil
	}
}
