package cli

import (
	"errors"
	"fmt"
	"net/url"
	"os"
	"path/filepath"
	"strings"
)

// tokenFiles returns where "assay login" saves the token for each of the server's addresses. With one file per address,
// a token never goes to another cluster, and concurrent sign-ins do not overwrite each other.
func (r *Remote) tokenFiles() []string {
	dir := r.Env("XDG_CONFIG_HOME")
	if home := r.Env("HOME"); dir == "" && home != "" {
		dir = filepath.Join(home, ".config")
	}
	if dir == "" {
		dir = r.Env("APPDATA") // Windows sets neither
	}
	if dir == "" {
		return nil
	}

	var files []string
	for address := range strings.FieldsSeq(strings.ReplaceAll(r.Address(), ",", " ")) {
		files = append(files, filepath.Join(dir, "assay", "tokens", url.QueryEscape(strings.TrimRight(address, "/"))))
	}
	return files
}

// SavedToken returns the token saved for the server, if any.
func (r *Remote) SavedToken() string {
	for _, name := range r.tokenFiles() {
		if token, err := os.ReadFile(name); err == nil {
			return strings.TrimSpace(string(token))
		}
	}
	return ""
}

// SaveToken saves a token for the server, readable only by this user.
func (r *Remote) SaveToken(token string) error {
	files := r.tokenFiles()
	if len(files) == 0 {
		return errors.New("save the credentials: neither HOME nor XDG_CONFIG_HOME is set")
	}

	for _, name := range files {
		err := os.MkdirAll(filepath.Dir(name), 0o700)
		if err == nil {
			err = os.WriteFile(name, []byte(token+"\n"), 0o600)
		}
		if err != nil {
			return fmt.Errorf("save the credentials: %w", err)
		}
	}
	return nil
}

// ForgetToken deletes the token saved for the server.
func (r *Remote) ForgetToken() error {
	for _, name := range r.tokenFiles() {
		if err := os.Remove(name); err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("delete the saved credentials: %w", err)
		}
	}
	return nil
}
