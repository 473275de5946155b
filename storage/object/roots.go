package object

import (
	"net/url"
	"strings"
)

// ResolveS3 splits an s3 URL into its bucket, without a prefix, and a key. allowed reports whether it is under one of
// roots. The URL must then have the same endpoint and region as that root, or none, in which case it inherits them.
// Roots that are not s3 URLs are ignored.
func ResolveS3(u *url.URL, roots []string) (bucket S3Config, key string, allowed bool, err error) {
	bare := *u
	bare.Path, key = "", strings.TrimPrefix(u.Path, "/")
	if bucket, err = ParseS3(&bare); err != nil || HasDotComponent(key) {
		return bucket, key, false, err
	}

	for _, text := range roots {
		r, err := url.Parse(text)
		if err != nil || r.Scheme != "s3" || r.Host != bucket.Bucket {
			continue
		}

		root, err := ParseS3(r)
		if err != nil || root.Prefix != "" && !strings.HasPrefix(key+"/", root.Prefix+"/") {
			continue
		}
		if root.Prefix = ""; u.RawQuery == "" || sameServer(root, bucket) {
			return root, key, true, nil
		}
	}
	return bucket, key, false, nil
}

func sameServer(a, b S3Config) bool { return a.Endpoint == b.Endpoint && a.Region == b.Region }

// HasDotComponent reports whether a server or proxy might resolve a key to one outside its prefix.
func HasDotComponent(key string) bool {
	for part := range strings.FieldsFuncSeq(key, func(r rune) bool { return r == '/' || r == '\\' }) {
		if part == "." || part == ".." {
			return true
		}
	}
	return false
}
