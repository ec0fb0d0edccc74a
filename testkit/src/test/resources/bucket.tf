# For scripts/test-s3-applications, which sets the endpoint and the credentials.
terraform {
  required_providers {
    aws = { source = "registry.terraform.io/hashicorp/aws" }
  }
}

provider "aws" {
  s3_use_path_style           = true
  skip_credentials_validation = true
  skip_requesting_account_id  = true
}

resource "aws_s3_bucket" "it" {
  bucket = "declared"
  tags   = { team = "data", stage = "test" }
}

resource "aws_s3_bucket_versioning" "it" {
  bucket = aws_s3_bucket.it.id
  versioning_configuration { status = "Enabled" }
}

resource "aws_s3_bucket_lifecycle_configuration" "it" {
  bucket = aws_s3_bucket.it.id
  rule {
    id     = "no filter"
    status = "Enabled"
    abort_incomplete_multipart_upload { days_after_initiation = 3 }
  }
  rule {
    id     = "empty filter"
    status = "Enabled"
    filter {}
    expiration { expired_object_delete_marker = false }
    noncurrent_version_expiration { noncurrent_days = 7 }
  }
  rule {
    id     = "prefix"
    status = "Enabled"
    filter { prefix = "tmp/" }
    expiration { date = "2099-01-01T00:00:00Z" }
  }
  rule {
    id     = "tags, which the provider sends in any order"
    status = "Enabled"
    filter {
      and { tags = { a = "1", b = "2", c = "3", d = "4" } }
    }
    expiration { days = 30 }
  }
}

resource "aws_s3_bucket_cors_configuration" "it" {
  bucket = aws_s3_bucket.it.id
  cors_rule {
    allowed_methods = ["PUT", "GET"]
    allowed_origins = ["https://app.example.com"]
  }
}

resource "aws_s3_bucket_policy" "it" {
  bucket = aws_s3_bucket.it.id
  policy = jsonencode({
    Version   = "2012-10-17"
    Statement = [{ Effect = "Allow", Principal = "*", Action = "s3:GetObject", Resource = "${aws_s3_bucket.it.arn}/open/*" }]
  })
}
