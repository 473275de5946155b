package object

import (
	"context"

	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
	"github.com/aws/smithy-go/middleware"
	smithyhttp "github.com/aws/smithy-go/transport/http"
)

// requestEncryption asks for server-side encryption in every request that creates an object, whoever builds it.
func (c S3Config) requestEncryption(stack *middleware.Stack) error {
	method, key := types.ServerSideEncryption(c.Encryption), &c.EncryptionKey
	if c.EncryptionKey == "" {
		key = nil
	}

	set := func(
		ctx context.Context, in middleware.InitializeInput, next middleware.InitializeHandler,
	) (middleware.InitializeOutput, middleware.Metadata, error) {
		switch p := in.Parameters.(type) {
		case *s3.PutObjectInput:
			p.ServerSideEncryption, p.SSEKMSKeyId = method, key
		case *s3.CreateMultipartUploadInput:
			p.ServerSideEncryption, p.SSEKMSKeyId = method, key
		case *s3.CopyObjectInput:
			p.ServerSideEncryption, p.SSEKMSKeyId = method, key
		}
		return next.HandleInitialize(ctx, in)
	}
	return stack.Initialize.Add(middleware.InitializeMiddlewareFunc("RequestEncryption", set), middleware.Before)
}

// sendContentMD5 stands in for the newer checksums. A bucket with Object Lock refuses uploads that have neither.
func sendContentMD5(stack *middleware.Stack) error {
	if stack.ID() != "PutObject" && stack.ID() != "UploadPart" {
		return nil
	}
	return smithyhttp.AddContentChecksumMiddleware(stack)
}
