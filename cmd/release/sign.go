package main

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
)

const (
	checksumsFile = "SHA256SUMS"

	// signatureNamespace keeps a signature that the same key has made for another purpose from passing as ours.
	signatureNamespace = "assay-checksums"
)

// checkSigningKey reports a mistyped path or a missing program before the builds, which take many minutes.
func (r *release) checkSigningKey() error {
	if r.signingKey == "" {
		return nil
	}
	if _, err := os.Stat(r.signingKey); err != nil {
		return fmt.Errorf("find the signing key: %w", err)
	}
	if _, err := exec.LookPath("ssh-keygen"); err != nil {
		return fmt.Errorf("signing needs OpenSSH: %w", err)
	}
	return nil
}

// signChecksums writes SHA256SUMS.sig if there is a key. OpenSSH does the signing, so the key can have a passphrase, or
// stay in an agent or a hardware token.
func (r *release) signChecksums() error {
	checksums := filepath.Join(r.dist, checksumsFile)
	signature := checksums + ".sig"

	// The signature of an earlier run would make the new files look forged.
	if err := os.Remove(signature); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if r.signingKey == "" {
		return nil
	}

	cmd := exec.Command("ssh-keygen", "-q", "-Y", "sign", "-n", signatureNamespace, "-f", r.signingKey, checksums)
	cmd.Stdin = os.Stdin
	cmd.Stderr = os.Stderr
	if err := cmd.Run(); err != nil {
		return fmt.Errorf("sign the checksums: %w", err)
	}
	fmt.Println(signature)
	return nil
}
