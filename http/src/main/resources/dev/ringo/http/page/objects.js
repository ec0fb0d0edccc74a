// The S3 operations, through the gateway. Keys and prefixes are percent-encoded, including their slashes.

import { ApiError, WRITE_TIMEOUT_MS, encode, errorIn, firstBytes, leaf, parseXml, send, textOf } from './api.js';
import { may } from './rights.js';

const MIN_PART_BYTES = 16 * 2 ** 20;
const MAX_PARTS = 10000;
const MAX_DELETIONS = 1000;
const MAX_DELETION_BYTES = 2 * 2 ** 20;
const NOT_IN_XML = /[\u0000-\u001f\ufffe\uffff]/;
/** A reply can name a key with a character at which an XML parser stops. */
const ILLEGAL_CHARACTER = /&#(?!9;|10;|13;)([12]?\d|3[01]);|[\ufffe\uffff]/g;

const request = (method, bucket, target, { headers, ...options } = {}) =>
  send(`/mon/s3/${bucket.path}/${target}`, { method, headers: { 'Ringo-Command': 's3', ...headers }, ...options }, WRITE_TIMEOUT_MS);

/** A long copy reports its failure after the status 200. */
async function xml(...args) {
  const root = parseXml((await (await request(...args)).text()).replace(ILLEGAL_CHARACTER, '\ufffd'));
  if (root.localName === 'Error') throw errorIn(root);
  return root;
}

const pathIn = (element, name) => encode(decodeURIComponent(textOf(element, name) ?? ''));

const versionIn = (element) => ({
  path: pathIn(element, 'Key'),
  id: textOf(element, 'VersionId'),
  etag: textOf(element, 'ETag'),
  size: Number(textOf(element, 'Size') ?? 0),
  modified: new Date(textOf(element, 'LastModified')),
  isMarker: element.localName === 'DeleteMarker',
  isLatest: textOf(element, 'IsLatest') !== 'false',
});

/**
 * Lists one page of objects or versions. Its `next` is the `after` of the following page, if there is one.
 *
 * @param {{ path: string }} bucket
 * @param {string} prefix
 * @param {{ after?: string, limit?: number, withVersions?: boolean, skipsOld?: boolean, withFolders?: boolean, signal?: AbortSignal }} options
 *   with `skipsOld`, the following page begins at the next key, however many versions the last one has left
 */
export async function list(bucket, prefix, { after = '', limit = 1000, withVersions, skipsOld, withFolders, signal }) {
  const query = `?${withVersions ? 'versions&' : ''}encoding-type=url&prefix=${prefix}&max-keys=${limit}${withFolders ? '&delimiter=%2F' : ''}${after}`;
  const root = await xml('GET', bucket, query, { signal });
  const lastId = !skipsOld && textOf(root, 'NextVersionIdMarker');
  const next = withVersions ? `&key-marker=${pathIn(root, 'NextKeyMarker')}${lastId ? `&version-id-marker=${lastId}` : ''}`
    : `&marker=${pathIn(root, 'NextMarker')}`;
  return {
    folders: [...root.querySelectorAll('CommonPrefixes')].map((folder) => pathIn(folder, 'Prefix')),
    versions: [...root.querySelectorAll('Contents, Version, DeleteMarker')].map(versionIn),
    next: textOf(root, 'IsTruncated') === 'true' && next,
  };
}

/** Yields the objects or versions of all pages. */
export async function* listAll(bucket, prefix, options) {
  for (let after = ''; after !== false;) {
    const { versions, next } = await list(bucket, prefix, { ...options, after });
    yield* versions;
    after = next;
  }
}

const targetOf = ({ path, id }) => `${path}?${id ? `versionId=${id}` : ''}`;

/** Fails unless the bucket is empty. */
export const deleteBucket = (bucket) => request('DELETE', bucket, '');

/** Stores an empty object whose key ends with a slash, as the AWS console does. */
export const createFolder = (bucket, folder) => request('PUT', bucket, folder, { body: new Blob(), headers: { 'If-None-Match': '*' } });

export const exists = async (bucket, path) => (await list(bucket, path, { limit: 1 })).versions[0]?.path === encode(decodeURIComponent(path));

/** Whether a request was declined, so that it had no effect. With neither a status nor a code, it was not even sent. */
export const isRefusal = (error) => error instanceof ApiError && (error.status ? error.status < 500 : !error.code);

const explainReplacement = (error) => Promise.reject(error.status === 412 ? Object.assign(error, { message: 'The object has been replaced meanwhile.' }) : error);

/** Reads the content that was listed. The id alone does not ensure that, because the version null can be replaced. */
const read = (method, bucket, version, query, signal) =>
  request(method, bucket, targetOf(version) + query, { headers: { 'If-Match': version.etag }, signal }).catch(explainReplacement);

export const headersOf = async (bucket, version) => (await read('HEAD', bucket, version, '')).headers;

/** Keeps the browser from undoing a content encoding. */
export const storedBytes = async (bucket, version, signal) => (await read('GET', bucket, version, '&response-content-encoding=identity', signal)).blob();

export const decodedBytes = async (bucket, version, maxBytes, signal) => firstBytes(await read('GET', bucket, version, '', signal), maxBytes);

/** Returns the ETag that a deletion must find. Any id other than null names its content by itself. */
const expectedEtag = ({ id = 'null', etag }) => id === 'null' && etag;

/** Removes a version for good, or deletes the object if there is no id. Content other than the listed one stays. */
const remove = (bucket, version) => request('DELETE', bucket, targetOf(version), { headers: expectedEtag(version) && { 'If-Match': version.etag } });

/**
 * Like `remove`, with DeleteObjects. A key that XML cannot express gets a request of its own.
 *
 * @return {Promise<{ path: string, id?: string, message: string, code?: string, isRefusal: boolean }[]>} the failures.
 *   One that is no refusal may have had its effect
 */
export async function removeAll(bucket, versions) {
  const keys = versions.map(({ path }) => decodeURIComponent(path));
  const elements = versions.map((version, i) => `<Object>${leaf('Key', keys[i])}${version.id ? leaf('VersionId', version.id) : ''}${
    expectedEtag(version) ? leaf('ETag', version.etag) : ''}</Object>`);
  const body = `<Delete><Quiet>true</Quiet>${elements.join('')}</Delete>`;
  const fits = versions.length <= MAX_DELETIONS && new Blob([body]).size <= MAX_DELETION_BYTES && !keys.some((key) => NOT_IN_XML.test(key));
  if (!fits && versions.length > 1) {
    const half = versions.length >> 1;
    return [...await removeAll(bucket, versions.slice(0, half)), ...await removeAll(bucket, versions.slice(half))];
  }
  try {
    if (!fits) return await remove(bucket, versions[0]).then(() => []);
    return [...(await xml('POST', bucket, '?delete', { body })).querySelectorAll('Error')].map((error) => ({
      path: encode(textOf(error, 'Key')),
      id: textOf(error, 'VersionId'),
      message: textOf(error, 'Message'),
      code: textOf(error, 'Code'),
      isRefusal: !['ServiceUnavailable', 'InternalError'].includes(textOf(error, 'Code')),
    }));
  } catch (error) {
    if (!isRefusal(error)) throw error;
    return versions.map(({ path, id }) => ({ path, id, message: error.message, code: error.code, isRefusal: true }));
  }
}

/** Makes a copy of a version the current one. */
export const restore = (bucket, version) => xml('PUT', bucket, version.path,
  { headers: { 'x-amz-copy-source': `${bucket.path}/${targetOf(version)}`, 'x-amz-copy-source-if-match': version.etag } }).catch(explainReplacement);

/** Returns the tags of a version, or of the bucket if its path is empty. */
export const tags = (bucket, version) => xml('GET', bucket, `${targetOf(version)}&tagging`).then(
  (root) => [...root.querySelectorAll('Tag')].map((tag) => ({ key: textOf(tag, 'Key'), value: textOf(tag, 'Value') })),
  (error) => (error.code === 'NoSuchTagSet' ? [] : Promise.reject(error)));

export const setTags = (bucket, version, all) => request('PUT', bucket, `${targetOf(version)}&tagging`,
  { body: `<Tagging><TagSet>${all.map(({ key, value }) => `<Tag>${leaf('Key', key)}${leaf('Value', value)}</Tag>`).join('')}</TagSet></Tagging>` });

/** Returns a link to the content that was listed. */
export const share = async (bucket, version, validity, endpoint) =>
  (await (await read('GET', bucket, { ...version, id: version.id ?? 'null' }, `&share=${validity}${endpoint && `&endpoint=${encode(endpoint)}`}`)).json()).url;

/** Lists the content of a key that is still on the disks, but belongs to no version. */
export const deletedContent = async (bucket, path) => (await request('GET', bucket, `${path}?deleted`)).json();

/** Yields the pages of a rollback. With the method GET, it changes nothing. */
export async function* rollback(method, bucket, prefix, to, signal) {
  for (let after = ''; after !== false;) {
    const page = await (await request(method, bucket, `?rollback&to=${encode(to.toISOString())}&prefix=${prefix}${after}`, { signal })).json();
    yield page;
    after = page.next ? `&continuation-token=${encode(page.next)}` : false;
  }
}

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

/** Returns 'Enabled', 'Suspended' or 'Off', or 'Unknown' if the caller may not read it. */
export const versioningOf = async (bucket) => (may('read', bucket) ? textOf(await xml('GET', bucket, '?versioning'), 'Status') ?? 'Off' : 'Unknown');

/** Fails if the versioning is no longer what a question was based on. */
export async function requireVersioning(bucket, expected) {
  if (await versioningOf(bucket) !== expected) throw new ApiError('The versioning of the bucket has changed meanwhile. Start again to see what would be lost now.');
}

export const setVersioning = (bucket, status) => configure(bucket, 'versioning', `<VersioningConfiguration>${leaf('Status', status)}</VersioningConfiguration>`);

/** Replaces a setting. An empty text removes it. */
export const configure = (bucket, name, text) => (text ? request('PUT', bucket, `?${name}`, { body: text }) : request('DELETE', bucket, `?${name}`));
