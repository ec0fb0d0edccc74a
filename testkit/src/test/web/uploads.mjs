// Uploads from JavaScript and from a page of another origin: node uploads.mjs ENDPOINT BUCKET LARGE_FILE

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createReadStream, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { GetObjectCommand, PutObjectCommand, S3 } from '@aws-sdk/client-s3';
import { createPresignedPost } from '@aws-sdk/s3-presigned-post';
import { getSignedUrl } from '@aws-sdk/s3-request-presigner';
import { Client } from 'minio';
import { chromium } from 'playwright-core';

const [endpoint, Bucket, large] = process.argv.slice(2);
const s3 = new S3({ endpoint, region: 'us-east-1' });
const read = async (Key) => Buffer.from(await (await s3.getObject({ Bucket, Key })).Body.transformToByteArray());

await s3.putObject({ Bucket, Key: 'js', Body: Buffer.from('v'), ACL: 'bucket-owner-full-control' });
const { hostname, port } = new URL(endpoint);
await new Client({ endPoint: hostname, port: Number(port), useSSL: false, accessKey: process.env.AWS_ACCESS_KEY_ID, secretKey: process.env.AWS_SECRET_ACCESS_KEY })
  .putObject(Bucket, 'minio-js', createReadStream(large));
assert.ok((await read('minio-js')).equals(readFileSync(large)));

const site = createServer((request, response) => response.end('an application')).listen(0, '127.0.0.2');
await once(site, 'listening');
const browser = await chromium.launch({ executablePath: process.env.CHROMIUM ?? '/usr/bin/chromium', args: ['--no-sandbox', '--disable-gpu'] });
try {
  const page = await browser.newPage();
  await page.goto(`http://127.0.0.2:${site.address().port}/`);
  const urls = (Key) => Promise.all([PutObjectCommand, GetObjectCommand].map((Command) => getSignedUrl(s3, new Command({ Bucket, Key }))));
  const putAndGet = async (key) => page.evaluate(async ([put, get]) =>
    [(await fetch(put, { method: 'PUT', body: 'from a page' })).headers.has('ETag'), await (await fetch(get)).text()], await urls(key));
  assert.deepEqual(await putAndGet('page'), [true, 'from a page']);

  const status = await page.evaluate(async ({ url, fields }) => {
    const body = new FormData();
    Object.entries(fields).forEach(([name, value]) => body.append(name, value));
    body.append('file', new File(['from a form'], 'Grüße 1.txt', { type: 'text/plain' }));
    return (await fetch(url, { method: 'POST', body })).status;
  }, await createPresignedPost(s3, { Bucket, Key: 'form/${filename}' }));
  assert.equal(status, 204);
  assert.equal(String(await read('form/Grüße 1.txt')), 'from a form');

  await s3.putBucketCors({ Bucket, CORSConfiguration: { CORSRules: [{ AllowedOrigins: ['https://example.com'], AllowedMethods: ['PUT'] }] } });
  await assert.rejects(putAndGet('refused'), /Failed to fetch/);
  await assert.rejects(read('refused'), /NoSuchKey/);
} finally {
  await browser.close();
  site.close();
}
