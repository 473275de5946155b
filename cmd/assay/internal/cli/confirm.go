package cli

import (
	"bufio"
	"context"
	"fmt"
	"strings"
)

// Confirm asks a question, and reports whether the answer is yes.
func (t Terminal) Confirm(ctx context.Context, question string) (bool, error) {
	answer, err := t.Ask(ctx, question+" Type yes:")
	return strings.EqualFold(answer, "yes"), err
}

// Ask shows a prompt, and returns the line that is typed.
func (t Terminal) Ask(ctx context.Context, prompt string) (string, error) {
	fmt.Fprintf(t.Err, "%s ", prompt)

	answer := make(chan string, 1)
	go func() { // a read cannot be interrupted
		line, _ := bufio.NewReader(t.In).ReadString('\n')
		answer <- strings.TrimSpace(line)
	}()

	select {
	case <-ctx.Done():
		return "", ctx.Err()
	case text := <-answer:
		return text, nil
	}
}
