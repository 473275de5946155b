package main

import (
	"errors"
	"syscall"
)

func maxOpenFiles() (uint64, error) { return 0, errors.ErrUnsupported }

func ownProcessGroup() *syscall.SysProcAttr {
	return &syscall.SysProcAttr{CreationFlags: syscall.CREATE_NEW_PROCESS_GROUP}
}
