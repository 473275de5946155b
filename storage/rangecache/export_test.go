package rangecache

// SetBounds lowers the bounds on memory.
func (c *Cache) SetBounds(files, records int) { c.maxFiles, c.maxRecords = files, records }

// InMemory counts what those bounds apply to.
func (c *Cache) InMemory() (files, records int) {
	for _, all := range c.files {
		for _, f := range all {
			files++
			records += len(f.index.records)
		}
	}
	return files, records
}
