package auth

import (
	"slices"
	"strings"

	"github.com/assaydb/assay/raft/access"
	"github.com/assaydb/assay/storage/errs"
)

// InStudy returns the identity with just the role of one of its studies, or with all its roles for "".
func (s *Service) InStudy(id Identity, study string) (Identity, error) {
	if id.Role = ""; study == "" {
		return id, nil
	}
	role := access.StudyPrefix + strings.ToLower(study)
	if !slices.Contains(s.cfg.Store.Policy().For(id.Principal()).Roles(), role) {
		return id, errs.New(errs.Denied, "role-not-granted", "you are in no running study %.70q", study).
			WithHint("choose another, or none; assay study list has their names")
	}
	id.Role = role
	return id, nil
}
