package main

import (
	"os"
	"strings"
	"testing"
)

// TestSFTPPage follows docs/loading.md with OpenSSH. The accounts exist in a copy of /etc, and sshd opens no port.
func TestSFTPPage(t *testing.T) {
	notShort(t)
	sshd := debianServer(t, "sshd")
	if os.Getuid() != 0 {
		t.Skip("a chroot needs root")
	}
	steps := manualBlocks(t, "loading.md", "sh")
	steps = steps[len(steps)-4:] // SFTP is the last section
	setUp, addInbox, addHospital, send := steps[0], steps[1], steps[2], steps[3]

	w := newWorkbench(t).with("sshd=" + sshd)
	w.expect(`cp -a /etc etc; mkdir -m 755 srv
		for key in host H0042 H0007; do ssh-keygen -q -t ed25519 -N '' -f $key; done
		printf 'HostKey %s\nSubsystem sftp internal-sftp\n' $PWD/host > etc/ssh/sshd_config
		printf 'ProxyCommand %s -i\nIdentityFile %s\nStrictHostKeyChecking no\nUserKnownHostsFile /dev/null\n' \
			$sshd $PWD/H0042 > etc/ssh/ssh_config`, "")
	onServer := func(script string) {
		t.Helper()
		w.with("script="+script).expect(`unshare --mount --net bash -ec 'mount --bind etc /etc; mount --bind srv /srv
			mount -t tmpfs none /var/log; mount -t tmpfs none /run; mkdir /run/sshd; PATH=$PATH:/usr/sbin; eval "$script"'`, "")
	}
	const sftp = ` | sftp -b - H0042@assay.example.org`
	onServer("groupadd -f assay; id sshd || useradd --system sshd\n" +
		setUp + addHospital + strings.ReplaceAll(addHospital, "H0042", "H0007"))

	root := w.dir + "/srv/sftp"
	w = w.with("ASSAY_URL=" + serve(t, binary(t), w.dir+"/data", "--inbox-roots", root).url)
	w.expect(strings.TrimSpace(strings.ReplaceAll(addInbox, "/srv/sftp", root))+" --every 1s --settle 1ms", "")
	const loaded = `assay sql -o csv -c 'SELECT _source, _period, COUNT(*) FROM labs GROUP BY 1, 2'`

	// Half a file, which ends with a whole line, is first alone and then beside the checksum of the whole.
	onServer(`{ echo n; seq 1000; } > 2025-01.csv; head -500 2025-01.csv > half; echo put half 2025-01.csv` + sftp)
	w.await("assay inbox waiting sftp", "H0042/upload/2025-01.csv")
	onServer(`sha256sum 2025-01.csv | iconv -t UTF-16 > sum; echo put sum 2025-01.csv.sha256` + sftp)
	w.await("assay inbox list -o json | tr -d ' '", `"retry":1`)
	w.expect("! "+loaded, "no table")

	onServer(send)
	w.await(loaded, "H0042,2025-01,1000")

	onServer(`sha256sum half 2025-01.csv > sums
		printf 'rm 2025-01.csv.sha256\nput half 2025-03.csv\nput sums 2025-03.csv.sha256\nput sum 2025-04.sha256\n'` + sftp)
	w.await("assay inbox dead sftp -o json", "bad-checksum")
	w.await("assay inbox unmatched sftp", "2025-04.sha256")
	w.await("assay inbox list -o json | tr -d ' '", `"waiting":0`)

	for _, command := range []string{
		"put half ../../H0007/upload/2025-01.csv", "put half /2025-01.csv", "mkdir H0007", "chmod 700 /upload",
		"ln -s /srv/sftp/H0007/upload/2025-01.csv 2025-02.csv",
	} {
		onServer("! echo " + command + sftp)
	}
	onServer("! echo ls | sftp -b - H0007@assay.example.org")
	onServer(`for ending in csv csv.sha256; do cp 2025-01.$ending 'H0007\upload\2025-01.'$ending; done
		echo 'put H0007*.csv*'` + sftp)
	w.await("assay inbox unmatched sftp", "H0007")
}
