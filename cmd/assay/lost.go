package main

import (
	"fmt"
	"io"

	"github.com/assaydb/assay/raft/loss"
)

// printLost lists deliveries with lost files, grouped by what the user must do.
func printLost(w io.Writer, all []loss.Delivery) {
	for _, group := range []struct{ state, heading string }{
		{loss.Withdrawn, "Send these files again, in this order. Until then their slots show any previous data:"},
		{loss.Unreadable, "Send these files again. Until then queries that need their rows fail:"},
		{loss.Undone, "Run these statements again. Their effect on these slots was lost:"},
		{loss.NoReceipt, "These have all their rows. Send them again only to recover their receipts and rejects:"},
	} {
		for i, d := range loss.Filter(all, group.state) {
			if i == 0 {
				fmt.Fprintf(w, "\n%s\n", group.heading)
			}
			fmt.Fprintf(w, "- %s\n", d)
			if d.Statement != "" {
				fmt.Fprintf(w, "  %q\n", d.Statement)
			}
		}
	}
}
