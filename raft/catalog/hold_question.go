package catalog

import (
	"crypto/sha256"
	"strings"
	"time"

	"github.com/assaydb/assay/storage/schema"
)

// A file whose headings are unclear is held without rows: its lines are a side file until somebody answers a question
// about them. Nobody knows yet which results it has, so no other file of its slot rejects it. It is never approved.
// The answer loads its lines as a delivery of their own, and then rejects it with LoadedAsReason.

// QuestionOptions returns the Delivery.Options of such a file.
func QuestionOptions() schema.Digest { return sha256.Sum256([]byte("awaits an answer")) }

// HasQuestion reports whether d is such a file.
func (d *Delivery) HasQuestion() bool { return d.Options == QuestionOptions() }

// QuestionLifetime is how long a file waits for an answer. It still has the names that its table would leave out.
const QuestionLifetime = 30 * 24 * time.Hour

// ExpireQuestions returns the commands that reject the files whose QuestionLifetime is over.
func (s *Snapshot) ExpireQuestions(now time.Time) (all []*DecideDelivery) {
	for _, t := range s.Tables() {
		for _, h := range s.HeldOf(t.ID) {
			if !h.Rejected && h.Delivery.HasQuestion() && now.Sub(time.UnixMicro(h.At)) >= QuestionLifetime {
				all = append(all, &DecideDelivery{
					Delivery: h.Delivery.ID, Reason: "nobody has answered its question in time; send it again",
					By: "retention", At: now.UnixMicro(),
				})
			}
		}
	}
	return all
}

const loadedAsPrefix = "it was loaded as delivery "

// LoadedAsReason returns the reason for rejecting a file with a question, once its lines are loaded.
func LoadedAsReason(id schema.ID) string { return loadedAsPrefix + id.String() }

// LoadedAs returns the delivery that has the lines of an answered file.
func (h *Held) LoadedAs() (_ schema.ID, isAnswered bool) {
	text, found := strings.CutPrefix(h.Reason, loadedAsPrefix)
	id, err := schema.ParseID(text)
	return id, found && err == nil && h.Rejected && h.Delivery.HasQuestion()
}
