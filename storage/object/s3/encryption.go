package s3

import (
	"context"
	"io"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/aws/smithy-go/middleware"

	"github.com/assaydb/assay/storage/errs"
	"github.com/assaydb/assay/storage/object"
)

// bucketKeyPause is how long writes go without a bucket key once it has been refused.
const bucketKeyPause = time.Hour

// encryption asks for server-side encryption in every request that creates an object, whoever builds it.
//
// With aws:kms it also asks for a bucket key, or each range that is read would cost a call to KMS. That changes the
// encryption context from the object to the bucket, which a key's policy may deny, and not every store knows the
// header. A refused write is therefore repeated without it.
type encryption struct {
	method    types.ServerSideEncryption
	key       *string
	bucketKey bool
	refusedAt atomic.Int64 // in Unix seconds
}

func newEncryption(c settings) *encryption {
	e := &encryption{method: types.ServerSideEncryption(c.Encryption)}
	e.bucketKey = e.method == types.ServerSideEncryptionAwsKms && !c.NoBucketKey // aws:kms:dsse has none
	if c.EncryptionKey != "" {
		e.key = &c.EncryptionKey
	}
	return e
}

func (e *encryption) register(stack *middleware.Stack) error {
	return stack.Initialize.Add(middleware.InitializeMiddlewareFunc("RequestEncryption", e.handle), middleware.Before)
}

func (e *encryption) handle(
	ctx context.Context, in middleware.InitializeInput, next middleware.InitializeHandler,
) (middleware.InitializeOutput, middleware.Metadata, error) {
	var bucketKey **bool
	var body io.Reader
	switch p := in.Parameters.(type) {
	case *awss3.PutObjectInput:
		p.ServerSideEncryption, p.SSEKMSKeyId = e.method, e.key
		bucketKey, body = &p.BucketKeyEnabled, p.Body
	case *awss3.CreateMultipartUploadInput:
		p.ServerSideEncryption, p.SSEKMSKeyId = e.method, e.key
		bucketKey = &p.BucketKeyEnabled
	case *awss3.CopyObjectInput:
		p.ServerSideEncryption, p.SSEKMSKeyId = e.method, e.key
		bucketKey = &p.BucketKeyEnabled
	}
	if bucketKey == nil || !e.asksForBucketKey() {
		return next.HandleInitialize(ctx, in)
	}

	*bucketKey = aws.Bool(true)
	out, metadata, err := next.HandleInitialize(ctx, in)
	if !mayRefuseHeader(err) || object.Rewind(body) != nil {
		return out, metadata, err
	}

	*bucketKey = nil
	out, metadata, err = next.HandleInitialize(ctx, in)
	if err == nil {
		e.refusedAt.Store(time.Now().Unix())
	}
	return out, metadata, err
}

func (e *encryption) asksForBucketKey() bool {
	return e.bucketKey && time.Since(time.Unix(e.refusedAt.Load(), 0)) > bucketKeyPause
}

func mayRefuseHeader(err error) bool {
	kind, _ := kindOf(err)
	return kind == errs.Denied || kind == errs.Invalid || statusOf(err) == http.StatusNotImplemented
}
