package awaiting

import (
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/assaydb/assay/ingest/coverage"
	"github.com/assaydb/assay/ingest/stored"
	"github.com/assaydb/assay/node/study"
	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/raft/catalog"
	"github.com/assaydb/assay/storage/schema"
)

// The kinds of item for a file, or for a declaration that there is nothing to send.
const (
	heldFile     = "held-file"
	declinedFile = "declined-file"
)

// Item is one thing that awaits a person.
type Item struct {
	// Kind is overdue, open-rejects, held-file, declined-file, application, study-asks, study-uses, study-approved,
	// study-rejected or study-ends.
	Kind string `json:"kind"`
	Text string `json:"text"`
	Link string `json:"link"` // the page of the console, such as #/study?name=anemia

	key string
}

// Survey holds the open matters of one snapshot.
type Survey struct {
	snap    *catalog.Snapshot
	studies study.Agenda
	held    []heldDelivery
}

type heldDelivery struct {
	id     schema.ID
	table  *schema.Table
	source string
	name   string // of the hospital
	period string
	empty  bool // it declares that there is nothing to send
	adds   bool // to the period's rows, which it does not replace

	undecided bool // between adding and replacing
	question  bool // about its headings
	declined  bool
}

// NewSurvey reads the studies, and the held and declined files.
func NewSurvey(snap *catalog.Snapshot) *Survey {
	s := &Survey{snap: snap, studies: study.NewAgenda(snap)}
	for _, t := range snap.Tables() {
		all := snap.HeldOf(t.ID)
		declined := coverage.RecentlyDeclined(snap, all, time.Now())
		waiting := slices.DeleteFunc(all, func(h *catalog.Held) bool { return h.Rejected })
		for _, h := range append(waiting, declined...) {
			held := heldDelivery{id: h.Delivery.ID, table: t, source: h.Delivery.Source}
			held.name = hospitalName(snap, held.source)
			held.period, held.adds = h.Delivery.Period, h.Delivery.Append
			held.empty = stored.DeclaresEmptyPeriod(&h.Delivery)
			held.undecided, held.declined = h.IsUndecided(), h.Rejected
			if held.question = h.Delivery.HasQuestion(); held.question {
				held.adds = false // its load decides that
			}
			s.held = append(s.held, held)
		}
	}
	return s
}

// For returns what awaits a user. A held file concerns those who can approve it, and those who can send another.
// A decline concerns only the latter.
func (s *Survey) For(rights *access.Rights) []Item {
	items := s.studyItems(s.studies.For(rights))
	for _, h := range s.held {
		switch {
		case !rights.SeesDelivery(h.table, h.source):
		case rights.CanSource(access.Approve, h.table, h.source) == nil:
			if !h.declined {
				items = append(items, h.item("awaits your decision"))
			}
		case rights.CanSource(access.Load, h.table, h.source) == nil:
			items = append(items, h.itemOfSender())
		}
	}
	return items
}

// forContacts returns what awaits a hospital. Its contacts may have no account, as when it sends to an inbox.
func (s *Survey) forContacts(source string) []Item {
	items := s.studyItems(s.studies.ForHospital(source))
	for _, h := range s.held {
		if h.source == source {
			items = append(items, h.itemOfSender())
		}
	}
	return items
}

func (h heldDelivery) itemOfSender() Item {
	switch {
	case h.declined:
		return h.item("was declined")
	case h.question:
		return h.item("is kept until you or a steward answer a question about its headings")
	case h.undecided:
		return h.item("may add to its period or replace it. Send it again and choose, or wait for a steward")
	}
	return h.item("awaits a steward's decision")
}

func (h heldDelivery) kind() string {
	if h.declined {
		return declinedFile
	}
	return heldFile
}

// key changes with a decline, which is news. That of a held file must stay as earlier releases have recorded it.
func (h heldDelivery) key() string {
	if h.declined {
		return declinedFile + h.id.String()
	}
	return h.id.String()
}

func (h heldDelivery) item(state string) Item {
	file := "A held file"
	if h.source != "" {
		file += " of " + h.name
	}
	if plainTitle.MatchString(h.period) { // the sender can name a period freely
		period := periodName(h.period)
		if h.adds {
			period = "an addition to " + period
		}
		file += " (" + period + ")"
	}
	text := fmt.Sprintf("%s for %s %s.", file, h.table.Name, state)
	if h.empty {
		text = fmt.Sprintf("%s has nothing to send to %s for %s. That %s.", h.name, h.table.Name,
			periodName(h.period), state)
	}
	return Item{
		Kind: h.kind(),
		Text: text,
		Link: "#/receipt?id=" + h.id.String(),
		key:  h.key(),
	}
}

// plainTitle matches a title that is safe in a mail. Any user can write one, so it is a single short line, and has
// nothing that a mail program would turn into a link: a dot stands only before a digit or a blank.
var plainTitle = regexp.MustCompile(`^([\pL\pM\pN ,;()%+<>=&'’–-]|[.:][\d ]){1,100}$`)

func titleOf(m study.Matter) string {
	if plainTitle.MatchString(m.Title) {
		return "“" + m.Title + "”"
	}
	return m.Study
}

func (s *Survey) studyItems(matters []study.Matter) (items []Item) {
	for _, m := range matters {
		text := "The study " + titleOf(m) + " " + describe(m, hospitalName(s.snap, m.Source)) + "."
		items = append(items, Item{Kind: m.Kind, Text: text, Link: "#/study?name=" + m.Study, key: m.Key})
	}
	return items
}

func describe(m study.Matter, hospital string) string {
	switch m.Kind {
	case study.AwaitsDecision:
		return "awaits your decision"
	case study.AsksHospital:
		return "would use the rows of " + hospital + ". You can consent or decline"
	case study.UsesHospital:
		return "uses the rows of " + hospital + " unless you decline"
	case study.WasApproved:
		return "has been approved"
	case study.WasRejected:
		return "has had its application turned down"
	}
	return "ends on " + m.End.Format("2 January 2006")
}
