// Package narrow shortens integers for temporary files, at about the speed of a copy.
//
// The encoding is a frame of reference: the minimum (8 bytes), the width of a delta (0, 1, 2, 4 or 8), a flag for
// deltas in millions (timestamps in whole seconds), then the deltas. 1000, 1003, 1200 become minimum 1000, width 1 and
// the bytes 0, 3, 200.
package narrow
