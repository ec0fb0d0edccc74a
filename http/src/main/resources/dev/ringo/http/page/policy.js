// What a bucket's policy makes public. The server applies the same rules in PublicGrant.

import { encode } from './api.js';
import { useRequest } from './components.js';
import * as objects from './objects.js';
import { html } from './preact.js';
import { bytesOf } from './rights.js';

const MEANINGS = {
  public: 'Anybody can download this.',
  'partly public': 'Anybody can download some of these keys. See the settings.',
  'public listing': 'Anybody can list some or all keys, but not download them.',
  'access unknown': 'The bucket has a policy, which could not be read.',
};

function labelOf(statements, path, isFolder) {
  const key = bytesOf(path);
  const patterns = statements.filter(({ Action, Condition }) => !Condition && Action.some((name) => name.startsWith('s3:GetObject')))
    .flatMap(({ Resource }) => Resource.filter((arn) => arn.includes('/')))
    .map((arn) => bytesOf(encode(arn.slice(arn.indexOf('/') + 1))));
  if (patterns.some((pattern) => (pattern.endsWith('*') ? key.startsWith(pattern.slice(0, -1)) : !isFolder && key === pattern))) return 'public';
  if (isFolder && patterns.some((pattern) => pattern.startsWith(key))) return 'partly public';
  return !key && statements.some(({ Action, Resource }) => Action.includes('s3:ListBucket') && Resource.some((arn) => !arn.includes('/'))) && 'public listing';
}

/**
 * Returns a function from a percent-encoded key or folder to its badge, if it is not private. The folder '' is the bucket.
 *
 * @param inputs the policy is read again whenever one of them changes
 */
export function usePublicBadge(bucket, health, inputs = []) {
  const hasPolicy = health?.public_buckets?.includes(bucket.domain);
  const { value: statements = [], error } = useRequest(async () => {
    const text = hasPolicy && await objects.setting(bucket, 'policy');
    return text ? JSON.parse(text).Statement : [];
  }, [hasPolicy, ...inputs]);
  return (path, isFolder) => {
    const label = error ? 'access unknown' : labelOf(statements, path, isFolder);
    return label && html`<span class="tag public" title=${MEANINGS[label]}>${label}</span>`;
  };
}
