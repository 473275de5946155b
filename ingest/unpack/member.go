package unpack

import (
	"archive/zip"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/assaydb/assay/storage/errs"
)

var (
	// systemFile matches what file managers and office programs leave in a folder.
	systemFile = regexp.MustCompile(`(?i)(^|/)(__MACOSX/.*|(\.|~\$)[^/]*|Thumbs\.db|desktop\.ini|Icon\r)$`)
	// document matches files that accompany data but hold none.
	document = regexp.MustCompile(
		`(?i)(^|/)(readme|licen[sc]e|liesmich)(\.txt)?$|\.(md|pdf|docx?|rtf|png|jpe?g|md5|sha\d+|sig)$`)
)

// chooseMember returns the file that pattern names, or else the only data file and the documents beside it. It never
// picks among several: the others would be missing from the table.
func chooseMember(all []*zip.File, pattern string) (member *zip.File, skipped []*zip.File, err error) {
	files := filter(all, func(f *zip.File) bool {
		return f.Name != "" && f.Mode().IsRegular() && !systemFile.MatchString(f.Name)
	})
	if len(files) == 0 {
		return nil, nil, errs.New(errs.Invalid, "empty-file", "the ZIP archive has no files")
	}

	var found []*zip.File
	if pattern == "" {
		found = filter(files, func(f *zip.File) bool { return !document.MatchString(f.Name) })
		skipped = filter(files, func(f *zip.File) bool { return document.MatchString(f.Name) })
	} else {
		found = matchMembers(files, normalizeName(pattern))
	}

	switch len(found) {
	case 0:
		return nil, nil, errs.New(errs.Meaning, "unknown-member", "the ZIP archive has no matching data file").
			WithHint("set member= to one of %s", listMembers(files))
	case 1:
		return found[0], skipped, nil
	}
	return nil, nil, errs.New(errs.Meaning, "several-members", "a delivery is one file, but the ZIP archive has %d: %s",
		len(found), listMembers(found)).WithHint("load them one by one with member=NAME")
}

// matchMembers prefers the exact path. Otherwise pattern is a name or glob, with or without the folder.
func matchMembers(files []*zip.File, pattern string) []*zip.File {
	if exact := filter(files, func(f *zip.File) bool { return f.Name == pattern }); len(exact) > 0 {
		return exact
	}

	matches := func(name string) bool {
		ok, _ := path.Match(strings.ToLower(pattern), strings.ToLower(name))
		return ok || name == pattern
	}
	return filter(files, func(f *zip.File) bool { return matches(f.Name) || matches(path.Base(f.Name)) })
}

func filter(files []*zip.File, keep func(*zip.File) bool) []*zip.File {
	return slices.DeleteFunc(slices.Clone(files), func(f *zip.File) bool { return !keep(f) })
}

func listMembers(files []*zip.File) string {
	const maxListed = 30
	var names []string
	for _, f := range files[:min(len(files), maxListed)] {
		names = append(names, fmt.Sprintf("%.200q", f.Name))
	}
	if len(files) > maxListed {
		names = append(names, "...")
	}
	return strings.Join(names, ", ")
}
