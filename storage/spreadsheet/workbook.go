package spreadsheet

import (
	"errors"
	"fmt"
	"io"
	"path"
	"strconv"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

// Archive is the ZIP file of a workbook. It enforces size limits and cancellation.
type Archive interface {
	Open(name string) (io.ReadCloser, error)
}

// Options configures Open.
type Options struct {
	FillMerged bool // a value that is merged down stands in each of its rows
	KeepUnused bool // rows whose formulas have no input are read like others
	TempDir    string
	CheckSize  func(size int64) error // refuses sheets that expand too far
}

// Workbook holds what the sheets share. Neither it nor its sheets are safe for concurrent use.
type Workbook struct {
	opts     Options
	cells    spool // of the scanned sheets
	archive  Archive
	sheets   []sheetEntry
	parts    map[string]string // by relationship ID and by relationship type
	formats  []numberFormat    // by cell style
	strings  stringTable
	date1904 bool
	stale    bool // the stored results of formulas may be out of date
	exact    bool // a Writer wrote it, so numbers have no noise and an empty string is not NULL
}

// Open reads the shared parts of a workbook. The caller must close it.
func Open(archive Archive, opts Options) (*Workbook, error) {
	empty := spool{dir: opts.TempDir}
	w := &Workbook{opts: opts, archive: archive, cells: empty, strings: stringTable{empty, empty}}
	for _, step := range []func() error{w.readIndex, w.readStyles, w.readStrings} {
		if err := step(); err != nil {
			w.Close()
			return nil, err
		}
	}
	return w, nil
}

// Close removes the temporary files.
func (w *Workbook) Close() {
	w.strings.close()
	w.cells.close()
}

func (w *Workbook) format(style int) numberFormat {
	if style < 0 || style >= len(w.formats) {
		return numberFormat{}
	}
	return w.formats[style]
}

type sheetEntry struct {
	name, part string
	hidden     bool
}

// parseList is parse for a part whose contents are held in memory. It visits only the given tags.
func parseList(archive Archive, name string, visitors map[string]func(*parser)) error {
	items, size := 0, 0
	return parse(archive, name, func(p *parser) error {
		visit := visitors[p.tag()]
		if visit == nil {
			return nil
		}

		for _, a := range p.attributes {
			size += len(a.value)
		}
		if items++; items > maxListItems || size > maxListBytes {
			return tooLarge("%s of the workbook has too many entries", name)
		}
		visit(p)
		return nil
	})
}

// relationships returns the parts that a part refers to, by ID and by the last word of their type.
func relationships(archive Archive, part string) (map[string]string, error) {
	const maxPartName = 255 // every target repeats the directory, so its length multiplies
	if len(part) > maxPartName {
		return nil, damaged("the name of a part is longer than %d bytes", maxPartName)
	}

	dir, file := path.Split(part)
	parts := map[string]string{}
	return parts, parseList(archive, dir+"_rels/"+file+".rels", map[string]func(*parser){
		"Relationship": func(p *parser) {
			target, absolute := strings.CutPrefix(p.attr("Target"), "/")
			if !absolute {
				target = path.Join(dir, target)
			}
			parts["#"+p.attr("Id")], parts[path.Base(p.attr("Type"))] = target, target
		},
	})
}

func (w *Workbook) readIndex() error {
	root, err := relationships(w.archive, "")
	if err != nil {
		return err
	}
	if w.parts, err = relationships(w.archive, root["officeDocument"]); err != nil {
		return err
	}

	return parseList(w.archive, root["officeDocument"], map[string]func(*parser){
		"workbookPr":  func(p *parser) { w.date1904 = w.date1904 || p.flag("date1904") },
		"fileVersion": func(p *parser) { w.exact = p.attr("appName") == appName },
		"calcPr":      func(p *parser) { w.stale = p.flag("fullCalcOnLoad") || p.attr("calcMode") == "manual" },
		"sheet": func(p *parser) {
			hidden := p.attr("state") != "" && p.attr("state") != "visible"
			if part := w.parts["#"+p.attr("id")]; part != "" || !hidden { // a macro module has no part
				w.sheets = append(w.sheets, sheetEntry{unescape(p.attr("name")), part, hidden})
			}
		},
	})
}

func (w *Workbook) readStyles() error {
	if w.parts["styles"] == "" {
		return nil
	}

	custom, inCellStyles := map[string]numberFormat{}, false
	return parseList(w.archive, w.parts["styles"], map[string]func(*parser){
		"numFmt":       func(p *parser) { custom[p.attr("numFmtId")] = parseFormat(p.attr("formatCode")) },
		"cellStyleXfs": func(*parser) { inCellStyles = false },
		"cellXfs":      func(*parser) { inCellStyles = true },
		"xf": func(p *parser) {
			format, ok := custom[p.attr("numFmtId")]
			if !ok {
				format = builtinFormat(p.attr("numFmtId"))
			}
			format.text = format.text || p.flag("quotePrefix") // typed with a leading apostrophe
			if inCellStyles {
				w.formats = append(w.formats, format)
			}
		},
	})
}

func (w *Workbook) readStrings() error {
	if w.parts["sharedStrings"] == "" {
		return nil
	}
	return parse(w.archive, w.parts["sharedStrings"], func(p *parser) error {
		if p.tag() != "si" {
			return nil
		}
		return w.strings.add(p.richText())
	})
}

// findSheet looks up a sheet by name, or else by its position from 1.
func (w *Workbook) findSheet(name string) (sheetEntry, error) {
	for _, s := range w.sheets {
		if strings.EqualFold(s.name, name) {
			return s, nil
		}
	}
	if n, err := strconv.Atoi(name); err == nil && n >= 1 && n <= len(w.sheets) {
		return w.sheets[n-1], nil
	}
	return sheetEntry{}, errs.New(errs.Meaning, "unknown-sheet", "the workbook has no sheet %q", name).
		WithHint("set sheet= to one of %s", listSheets(w.sheets))
}

// SheetsWithData names the sheets that are not empty. It fails if none of them is visible.
func (w *Workbook) SheetsWithData() (visible, hidden []string, _ error) {
	found := errors.New("found a value")
	for _, s := range w.sheets {
		err := parse(w.archive, s.part, func(p *parser) error {
			if p.tag() == "v" || p.tag() == "is" || p.tag() == "f" {
				return found
			}
			return nil
		})
		switch {
		case err == nil:
		case !errors.Is(err, found):
			return nil, nil, err
		case s.hidden:
			hidden = append(hidden, s.name)
		default:
			visible = append(visible, s.name)
		}
	}

	if len(visible) == 0 {
		return nil, nil, errs.New(errs.Invalid, "empty-file", "the workbook has no visible sheet with data "+
			"(sheets: %s)", listSheets(w.sheets))
	}
	return visible, hidden, nil
}

func listSheets(sheets []sheetEntry) string {
	if len(sheets) == 0 {
		return "none"
	}

	const maxListed = 30
	var names []string
	for i, s := range sheets[:min(len(sheets), maxListed)] {
		if names = append(names, fmt.Sprintf("%.64q", s.name)); s.hidden {
			names[i] += " (hidden)"
		}
	}
	if len(sheets) > maxListed {
		names = append(names, "...")
	}
	return strings.Join(names, ", ")
}
