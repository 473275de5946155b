package object

import (
	"context"
	"io"
	"net/http"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/service/s3"
)

// Version is one of the contents that a key has had in a versioned bucket.
type Version struct {
	Bytes int64
	Open  func(context.Context) (io.ReadCloser, error)
}

// Versions lists the newest versions of an object, even of a deleted one. Only a bucket can have any.
func Versions(ctx context.Context, s Store, key string) ([]Version, error) {
	switch s := s.(type) {
	case readOnly:
		return Versions(ctx, s.Store, key)
	case *S3:
		return s.versions(ctx, key)
	}
	return nil, nil
}

func (s *S3) versions(ctx context.Context, key string) (all []Version, _ error) {
	k, err := s.existingKey(ctx, key)
	if err != nil {
		return nil, err
	}
	out, err := s.client.ListObjectVersions(ctx, &s3.ListObjectVersionsInput{Bucket: &s.bucket, Prefix: k})
	if statusOf(err) == http.StatusNotImplemented {
		return nil, nil
	} else if err != nil {
		return nil, s.wrapError("list the versions of", key, err)
	}

	for _, v := range out.Versions {
		if aws.ToString(v.Key) != *k {
			continue
		}
		open := func(ctx context.Context) (io.ReadCloser, error) {
			got, err := s.client.GetObject(ctx, &s3.GetObjectInput{Bucket: &s.bucket, Key: k, VersionId: v.VersionId})
			if err != nil {
				return nil, s.wrapError("read a version of", key, err)
			}
			return &s3Body{s: s, key: key, r: s.idle.watch(got.Body)}, nil
		}
		all = append(all, Version{aws.ToInt64(v.Size), open})
	}
	return all, nil
}
