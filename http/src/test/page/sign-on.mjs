// Single sign-on against a real OpenID Connect provider, in the console and with boto3.

import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import Provider from 'oidc-provider';
import { Cluster, freePorts } from './cluster.mjs';
import { DESK, TIMEOUT_MS, browser, isAccessible } from './support.mjs';

const GROUPS = { ada: ['photos'], bob: ['photos', 'salaries'], eve: [], kim: ['operators'] };

/** Takes only the endpoint, the role and the file of the JWT, from the environment. */
const WORKLOAD = `
import boto3, os, urllib.request
from botocore.config import Config
endpoint = os.environ["AWS_ENDPOINT_URL"]
if boto3.session.Session().client("sts").meta.endpoint_url != endpoint:  # Older releases ignore the variable.
    import botocore.session
    create = botocore.session.Session.create_client
    botocore.session.Session.create_client = lambda *args, **named: create(*args, **{**named, "endpoint_url": endpoint})
s3 = boto3.client("s3", config=Config(signature_version="s3v4"))
s3.put_object(Bucket="photos", Key="by-header", Body=b"1")
old = boto3.client("s3", config=Config(signature_version="s3"))
for name, client in (("v4", s3), ("v2", old)):
    assert urllib.request.urlopen(client.generate_presigned_url("get_object", {"Bucket": "photos", "Key": "by-header"})).read() == b"1"
    form = client.generate_presigned_post("photos", "by-form-" + name)
    parts = ['--b\\r\\nContent-Disposition: form-data; name="%s"\\r\\n\\r\\n%s\\r\\n' % it for it in {**form["fields"], "file": "2"}.items()]
    urllib.request.urlopen(urllib.request.Request(form["url"], ("".join(parts) + "--b--\\r\\n").encode(), {"Content-Type": "multipart/form-data; boundary=b"}))
print([it["Name"] for it in s3.list_buckets()["Buckets"]], [it["Key"] for it in s3.list_objects_v2(Bucket="photos")["Contents"]])
`;

test('people and workloads get the roles of their groups', async (t) => {
  const directory = mkdtempSync(join(tmpdir(), 'ringo-sign-on-'));
  const file = (name, text) => {
    writeFileSync(join(directory, name), text);
    return join(directory, name);
  };
  const port = await freePorts(3);
  const [issuer, url, endpoint] = [`http://localhost:${port}`, `http://127.0.0.1:${port + 1}`, `http://127.0.0.1:${port + 2}`];
  const provider = new Provider(issuer, {
    clients: [{ client_id: 'ringo', client_secret: 'a secret', redirect_uris: [`${url}/`] }],
    pkce: { required: () => true },
    claims: { profile: ['preferred_username', 'groups'] },
    conformIdTokenClaims: false,
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, preferred_username: sub, groups: GROUPS[sub] }) }),
  });
  let idToken;
  provider.on('grant.success', (context) => { idToken = context.body.id_token; });
  const server = provider.listen(port, 'localhost');
  await once(server, 'listening');
  const stopProvider = () => server.close().closeAllConnections();
  t.after(stopProvider);
  const cluster = await Cluster.start(1, ['--s3-port', port + 2, ...[
    'tokens=on', `s3.master-key-file=${file('master-key', 'k'.repeat(32))}`, `oidc.issuers=${issuer}`, 'oidc.console.client-id=ringo',
    `oidc.console.client-secret-file=${file('secret', 'a secret\n')}`, `oidc.console.url=${url}/`,
  ].flatMap((setting) => ['--set', `ringo.http.${setting}`])], port + 1);
  t.after(() => cluster.end().then(() => rmSync(directory, { recursive: true })));
  const admin = await cluster.token();
  const send = async (method, path) => {
    const reply = await fetch(`${url}/mon/${path}`, { method, headers: { Authorization: `Bearer ${admin}`, 'Ringo-Command': 's3' } });
    assert.ok(reply.ok, `${path}: ${await reply.text()}`);
  };
  for (const name of ['photos', 'salaries']) {
    await send('PUT', `s3/${name}/`);
    await send('POST', `tokens/${name}?read=${name}&write=${name}`);
  }
  await send('POST', 'tokens/operators?admin=*');
  await Promise.all(['photos', 'salaries', 'operators'].map((name) =>
    cluster.command('token', 'trust', name, '--issuer', issuer, '--audience', 'ringo', '--claim', `groups=${name}`)));

  const visit = async (path) => {
    const context = await browser.newContext(DESK);
    t.after(() => context.close());
    context.setDefaultTimeout(TIMEOUT_MS);
    // The provider's pages ask for fonts.
    await context.route(/^https:/, (route) => route.abort());
    const page = await context.newPage();
    await page.goto(url + path);
    return page;
  };
  const signIn = async (name, opened) => {
    const page = opened ?? await visit('/#/');
    await page.getByRole('button', { name: 'Use single sign-on' }).click();
    await page.locator('[name=login]').fill(name);
    await page.locator('[name=password]').fill('any');
    await page.getByRole('button', { name: 'Sign-in' }).click();
    await page.getByRole('button', { name: 'Continue' }).click();
    return page;
  };
  const buckets = async (page) => {
    await page.locator('.domains tbody a').first().waitFor();
    return page.locator('.domains tbody a').allTextContents();
  };

  // The provider remembers each account, and must still ask for another after a refusal and after signing out.
  const shared = await signIn('eve');
  await shared.getByText('No role trusts eve').waitFor();
  await (await signIn('ada', shared)).getByText('ada (role photos) read photos; write photos').waitFor();
  await shared.getByRole('button', { name: 'Sign out' }).click();
  await (await signIn('kim', shared)).getByText('kim (role operators) administrator').waitFor();
  await shared.getByRole('link', { name: 'Access keys' }).click();
  await shared.getByText('you cannot create or revoke keys').waitFor();
  assert.deepEqual(await shared.getByRole('main').getByRole('button').allTextContents(), []);

  await (await visit('/?code=stolen&state=forged')).getByText('was not begun in this tab').waitFor();

  const bob = await signIn('bob');
  await bob.getByLabel('Role for bob').selectOption('salaries');
  await isAccessible(bob, 'the choice of a role');
  await bob.getByRole('button', { name: 'Continue' }).click();
  assert.deepEqual(await buckets(bob), ['salaries']);

  const ada = await signIn('ada');
  await ada.getByText('ada (role photos)').waitFor();
  assert.deepEqual(await buckets(ada), ['photos']);
  assert.equal(ada.url(), `${url}/#/`);

  stopProvider();
  const { stdout } = await promisify(execFile)('/usr/bin/python3', ['-c', WORKLOAD], {
    env: { AWS_ENDPOINT_URL: endpoint, AWS_ROLE_ARN: 'arn:aws:iam::000000000000:role/photos', AWS_WEB_IDENTITY_TOKEN_FILE: file('jwt', idToken) },
  });
  assert.equal(stdout, "['photos'] ['by-form-v2', 'by-form-v4', 'by-header']\n");
  await ada.reload();
  assert.deepEqual(await buckets(ada), ['photos']);
  const operator = await visit('/#access');
  await operator.getByLabel('Token').fill(admin);
  await operator.getByRole('button', { name: 'Sign in' }).click();
  await operator.getByText('Role for groups = photos').waitFor();

  await send('DELETE', 'tokens/photos');
  await ada.getByText('This token is invalid or has been revoked.').waitFor();
});
