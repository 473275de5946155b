package dialect

// NamesOf returns the Names that another header would get under this file's mapping.
func (f *File) NamesOf(header []string) []string {
	probe := &File{mapping: f.mapping}
	return probe.uniqueNames(probe.rename(header))
}
