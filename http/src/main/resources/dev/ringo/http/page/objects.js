// The S3 operations, through the gateway. Keys and prefixes are percent-encoded, including their slashes.

import { WRITE_TIMEOUT_MS, encode, errorIn, firstBytes, leaf, parseXml, send, textOf } from './api.js';

const MIN_PART_BYTES = 16 * 2 ** 20;
const MAX_PARTS = 10000;

const request = (method, bucket, target, { headers, ...options } = {}) =>
  send(`/mon/s3/${bucket.path}/${target}`, { method, headers: { 'Ringo-Command': 's3', ...headers }, ...options }, WRITE_TIMEOUT_MS);

/** A long copy reports its failure after the status 200. */
async function xml(...args) {
  const root = parseXml(await (await request(...args)).text());
  if (root.localName === 'Error') throw errorIn(root);
  return root;
}

const pathIn = (element, name) => encode(decodeURIComponent(textOf(element, name) ?? ''));

const versionIn = (element) => ({
  path: pathIn(element, 'Key'),
  id: textOf(element, 'VersionId'),
  size: Number(textOf(element, 'Size') ?? 0),
  modified: new Date(textOf(element, 'LastModified')),
  isMarker: element.localName === 'DeleteMarker',
  isLatest: textOf(element, 'IsLatest') !== 'false',
});

/** Lists one page of objects or versions. Its `next` is the `after` of the following page, if there is one. */
export async function list(bucket, prefix, { after = '', limit = 1000, withVersions, withFolders, signal }) {
  const query = `?${withVersions ? 'versions&' : ''}encoding-type=url&prefix=${prefix}&max-keys=${limit}${withFolders ? '&delimiter=%2F' : ''}${after}`;
  const root = await xml('GET', bucket, query, { signal });
  const next = withVersions ? `&key-marker=${pathIn(root, 'NextKeyMarker')}&version-id-marker=${textOf(root, 'NextVersionIdMarker')}`
    : `&marker=${pathIn(root, 'NextMarker')}`;
  return {
    folders: [...root.querySelectorAll('CommonPrefixes')].map((folder) => pathIn(folder, 'Prefix')),
    versions: [...root.querySelectorAll('Contents, Version, DeleteMarker')].map(versionIn),
    next: textOf(root, 'IsTruncated') === 'true' && next,
  };
}

const targetOf = ({ path, id }) => `${path}?${id ? `versionId=${id}` : ''}`;

export const createBucket = (path, hasLock) => request('PUT', { path }, '', { headers: hasLock ? { 'x-amz-bucket-object-lock-enabled': 'true' } : {} });

/** Fails unless the bucket is empty. */
export const deleteBucket = (bucket) => request('DELETE', bucket, '');

/** Stores an empty object whose key ends with a slash, as the AWS console does. */
export const createFolder = (bucket, folder) => request('PUT', bucket, folder, { body: new Blob(), headers: { 'If-None-Match': '*' } });

export const exists = async (bucket, path) => (await list(bucket, path, { limit: 1 })).versions[0]?.path === encode(decodeURIComponent(path));

export const headersOf = async (bucket, version) => (await request('HEAD', bucket, targetOf(version))).headers;

/** Keeps the browser from undoing a content encoding. */
export const storedBytes = async (bucket, version) => (await request('GET', bucket, `${targetOf(version)}&response-content-encoding=identity`)).blob();

export const decodedBytes = async (bucket, version, maxBytes, signal) => firstBytes(await request('GET', bucket, targetOf(version), { signal }), maxBytes);

/** Removes a version for good, or deletes the object if there is no id. */
export const remove = (bucket, version) => request('DELETE', bucket, targetOf(version));

/** Makes a copy of a version the current one. */
export const restore = (bucket, version) => xml('PUT', bucket, version.path, { headers: { 'x-amz-copy-source': `${bucket.path}/${targetOf(version)}` } });

/** Returns the tags of a version, or of the bucket if its path is empty. */
export const tags = (bucket, version) => xml('GET', bucket, `${targetOf(version)}&tagging`).then(
  (root) => [...root.querySelectorAll('Tag')].map((tag) => ({ key: textOf(tag, 'Key'), value: textOf(tag, 'Value') })),
  (error) => (error.code === 'NoSuchTagSet' ? [] : Promise.reject(error)));

export const setTags = (bucket, version, all) => request('PUT', bucket, `${targetOf(version)}&tagging`,
  { body: `<Tagging><TagSet>${all.map(({ key, value }) => `<Tag>${leaf('Key', key)}${leaf('Value', value)}</Tag>`).join('')}</TagSet></Tagging>` });

export const share = async (bucket, version, validity, endpoint) =>
  (await (await request('GET', bucket, `${targetOf(version)}&share=${validity}${endpoint && `&endpoint=${encode(endpoint)}`}`)).json()).url;

/** Stores a file, a large one in parts. `onProgress` receives the number of bytes sent. */
export async function put(bucket, key, file, { onProgress, signal }) {
  const metadata = `content-type=${encode(file.type.trim() || 'application/octet-stream')}&x-amz-meta-mtime=${file.lastModified / 1000}`;
  const partBytes = Math.max(MIN_PART_BYTES, Math.ceil(file.size / MAX_PARTS));
  if (file.size <= partBytes) return request('PUT', bucket, `${key}?${metadata}`, { body: file.slice(), onProgress, signal });
  const upload = `${key}?uploadId=${textOf(await xml('POST', bucket, `${key}?uploads&${metadata}`, { signal }), 'UploadId')}`;
  try {
    let parts = '';
    for (let from = 0, number = 1; from < file.size; from += partBytes, number += 1) {
      const attempt = () => request('PUT', bucket, `${upload}&partNumber=${number}`,
        { body: file.slice(from, from + partBytes), onProgress: (sent) => onProgress(from + sent), signal });
      const { headers } = await attempt().catch(attempt).catch(attempt);
      parts += `<Part><PartNumber>${number}</PartNumber><ETag>${headers.get('ETag')}</ETag></Part>`;
    }
    return await xml('POST', bucket, upload, { body: `<CompleteMultipartUpload>${parts}</CompleteMultipartUpload>`, signal });
  } catch (error) {
    request('DELETE', bucket, upload).catch(() => {});
    throw error;
  }
}

/** Returns the document of a setting, such as `cors`; an empty text if the bucket has none. */
export const setting = (bucket, name) => request('GET', bucket, `?${name}`).then((response) => response.text(), (error) => {
  if (error.status !== 404 || error.code === 'NoSuchBucket') throw error;
  return '';
});

export const setVersioning = (bucket, status) => configure(bucket, 'versioning', `<VersioningConfiguration>${leaf('Status', status)}</VersioningConfiguration>`);

/** Replaces a setting. An empty text removes it. */
export const configure = (bucket, name, text) => (text ? request('PUT', bucket, `?${name}`, { body: text }) : request('DELETE', bucket, `?${name}`));
