package checklist

import (
	"slices"

	"golang.org/x/sys/unix"
)

func isNetworkShare(dir string) bool {
	var fs unix.Statfs_t
	remote := []uint32{unix.NFS_SUPER_MAGIC, unix.CIFS_SUPER_MAGIC, unix.SMB2_SUPER_MAGIC, unix.CEPH_SUPER_MAGIC}
	return unix.Statfs(dir, &fs) == nil && slices.Contains(remote, uint32(fs.Type))
}
