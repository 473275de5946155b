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

// workbook holds what the sheets share.
type workbook struct {
	archive  Archive
	sheets   []sheetEntry
	parts    map[string]string // by relationship ID and by relationship type
	formats  []numberFormat    // by cell style
	strings  stringTable
	date1904 bool
	stale    bool // the stored results of formulas may be out of date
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

		for _, a := range p.element.Attr {
			size += len(a.Value)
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

func (w *workbook) readIndex() error {
	root, err := relationships(w.archive, "")
	if err != nil {
		return err
	}
	if w.parts, err = relationships(w.archive, root["officeDocument"]); err != nil {
		return err
	}

	return parseList(w.archive, root["officeDocument"], map[string]func(*parser){
		"workbookPr": func(p *parser) { w.date1904 = w.date1904 || p.flag("date1904") },
		"calcPr":     func(p *parser) { w.stale = p.flag("fullCalcOnLoad") || p.attr("calcMode") == "manual" },
		"sheet": func(p *parser) {
			hidden := p.attr("state") != "" && p.attr("state") != "visible"
			if part := w.parts["#"+p.attr("id")]; part != "" || !hidden { // a macro module has no part
				w.sheets = append(w.sheets, sheetEntry{unescape(p.attr("name")), part, hidden})
			}
		},
	})
}

func (w *workbook) readStyles() error {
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
			if inCellStyles {
				w.formats = append(w.formats, format)
			}
		},
	})
}

func (w *workbook) readStrings() error {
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
func (w *workbook) findSheet(name string) (sheetEntry, error) {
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

// defaultSheet returns the first visible sheet with data, and all other sheets with data.
func (w *workbook) defaultSheet() (first sheetEntry, others []sheetEntry, err error) {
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
			return first, nil, err
		case first.part == "" && !s.hidden:
			first = s
		default:
			others = append(others, s)
		}
	}

	if first.part == "" {
		return first, nil, errs.New(errs.Invalid, "empty-file", "the workbook has no visible sheet with data "+
			"(sheets: %s)", listSheets(w.sheets))
	}
	return first, others, nil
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
