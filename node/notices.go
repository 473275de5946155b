package node

import (
	"cmp"
	"context"
	"strings"

	"github.com/assaydb/assay/node/awaiting"
	"github.com/assaydb/assay/node/notice"
)

// Notices returns the sender of mail and webhooks.
func (n *Node) Notices() *notice.Sender { return n.notices }

// consoleURL is the base of the links in notices.
func (n *Node) consoleURL() string {
	scheme := "http://"
	if n.settings.TLSCert != "" {
		scheme = "https://"
	}
	return cmp.Or(strings.TrimRight(n.settings.PublicURL, "/"), scheme+n.settings.HTTP)
}

// mailAwaiting tells people what awaits them. A restored copy stays silent for as long as its schedules do.
func (n *Node) mailAwaiting(ctx context.Context) {
	if !n.notices.SendsMail() {
		return
	}
	mailer := awaiting.Mailer{
		Access:    n.NewAccessStore(),
		Sender:    n.notices,
		Audit:     n.audit,
		PublicURL: n.consoleURL(),
		IsActive:  func() bool { return n.catalog.IsLeader() && n.checkSchedulesRun() == nil },
		Logger:    n.log.With("part", "notices"),
	}
	mailer.Run(ctx, &n.failures)
}
