package unpack

import (
	"cmp"
	"context"
	"io"
	"slices"
	"strings"

	"github.com/assaydb/assay/ingest/source"
	"github.com/assaydb/assay/storage/errs"
)

// Item is one table of an upload, as the values of Config.Member and Config.Sheet that open it.
type Item struct{ Member, Sheet string }

// Listing is what an upload holds.
type Listing struct {
	Items   []Item
	NotRead []string // documents, and sheets with another header
}

// List names the data files of an archive, and the sheets of each workbook that have the header of its default sheet.
// Config.Member and Config.Sheet narrow the list.
func List(ctx context.Context, upload io.Reader, cfg Config) (*Listing, error) {
	r, err := source.Open(upload, cfg.Encoding, cfg.Limits)
	if err != nil {
		return nil, err
	}
	b := &Body{Reader: r, closers: []func(){r.Close}}
	defer b.Close()

	cfg.listing = &Listing{}
	return cfg.listing, b.list(ctx, &cfg)
}

func (b *Body) list(ctx context.Context, cfg *Config) error {
	if b.IsZip() {
		return b.unzip(ctx, cfg)
	}
	cfg.listing.Items = append(cfg.listing.Items, Item{Member: b.Member})
	return nil
}

func (b *Body) listMembers(ctx context.Context, a *archive, cfg *Config) error {
	members, skipped, err := chooseMembers(a.files, cmp.Or(cfg.Member, "*"))
	if err != nil {
		return err
	}

	all := cfg.listing
	all.NotRead = memberNames(skipped)
	for _, member := range members {
		part := &Body{Reader: b.Reader}
		err := part.readMember(a, member)
		if err == nil {
			err = part.list(ctx, cfg)
		}
		part.Close()
		if errs.Is(err, errs.TooLarge) || ctx.Err() != nil {
			return err
		}
		if err != nil { // its load gives the reason, and the other members can still be loaded
			all.Items = append(all.Items, Item{Member: member.Name})
		}
	}
	return nil
}

func (w *workbook) listSheets(ctx context.Context) error {
	chosen, err := w.choose(ctx)
	if err != nil {
		return err
	}
	var names, others []string
	for _, s := range chosen {
		names = append(names, s.Name)
	}

	if w.cfg.Sheet == "" {
		visible, hidden, err := w.SheetsWithData()
		if err != nil {
			return err
		}
		first, err := w.header(ctx, chosen[0])
		if err != nil {
			return err
		}
		names, others = nil, hidden
		for i, name := range visible {
			if name == chosen[0].Name || i < maxSheets && first.Named() && w.hasNames(ctx, name, first.Names) {
				names = append(names, name)
			} else {
				others = append(others, name)
			}
		}
	}

	all := w.cfg.listing
	for _, name := range names {
		all.Items = append(all.Items, Item{w.body.Member, name})
	}
	for _, name := range others {
		all.NotRead = append(all.NotRead, strings.TrimPrefix(w.body.Member+"/"+name, "/"))
	}
	return nil
}

// hasNames reports whether a sheet has mostly these columns: a month may have gained or lost one.
func (w *workbook) hasNames(ctx context.Context, sheet string, names []string) bool {
	s, err := w.Scan(sheet)
	if err != nil {
		return false
	}
	file, err := w.header(ctx, s)
	if err != nil {
		return false
	}

	shared := 0
	for _, name := range file.Names {
		if slices.ContainsFunc(names, func(other string) bool { return strings.EqualFold(name, other) }) {
			shared++
		}
	}
	return 3*shared > 2*max(len(names), len(file.Names))
}
