/** Each kind of harmless text comes with real secrets that have the same shape. */

import assert from 'node:assert/strict';
import { findSecret, findSecrets } from '../../../../../core/model/protocol/secret-scanner';
import { secretSamples } from '../../../../support/secret-samples';

const RANDOM = ['x7Kq9Zt2', 'Lm4PaR8v', 'N3cW6yHb', 'E5uJ1dGs'].join('');
const LOWERCASE = ['k7q2m9x4', 'w1z8b5n3', 'c6v0t2h9jd'].join('');
const UUID = ['7c2f4a90', '3b1d', '4e6f', '8a25', '9d0c1e5b7f34'].join('-');
const GITHUB_TOKEN = `ghp_${RANDOM}Ab12`;

const KINDS = {
  'a badge or an uploaded image': {
    harmless: [
      `[![Speed](https://badges.example.org/status/a7Kq9Zt2.svg?token=${RANDOM})](https://example.org/app)`,
      `![Coverage](https://codecov.io/gh/acme/shop/branch/main/graph/badge.svg?token=${RANDOM.slice(0, 12)})`,
      `<img src="https://sonarcloud.io/api/project_badges/measure?project=shop&amp;token=${RANDOM}">`,
      `[build]: https://app.travis-ci.com/acme/shop.svg?token=${RANDOM}&branch=main`,
      `![](https://123-files.gitbook.io/~/files/v0/o/spaces%2Fimage%20\\(1\\).png?alt=media\\&token=${UUID})`,
      `![](https://images.example.org/${RANDOM}${RANDOM}${RANDOM}\\_${RANDOM}=s0)`,
    ],
    secret: [
      `![Speed](https://badges.example.org/status.svg?token=${GITHUB_TOKEN})`,
      `![Speed](https://badges.example.org/status.svg?api_key=${RANDOM})`,
      `![Speed](https://badges.example.org/status.svg)token=${RANDOM}`,
      `![Speed](https://ci:${RANDOM}@badges.example.org/status.svg)`,
      `curl https://badges.example.org/api/projects?token=${RANDOM}`,
      `curl https://codecov.io/upload/v4?token=${UUID}`,
      `![Build](https://ci.example.org/badge.svg?token=${RANDOM})`,
      `![Build](https://codecov.io.example.org/badge.svg?token=${RANDOM})`,
      `![Flow](https://raw.githubusercontent.com/acme/shop/main/flow.png?token=${RANDOM})`,
      `https://api.gitbook.io/v1/spaces?token=${UUID}`,
    ],
  },
  'a sign-in link': {
    harmless: [
      'Book leave in [the portal](https://staff.example.org/login.php?r=%2Fleave%2F).',
      'https://sso.example.org/login?service=https%3A%2F%2Fwiki.example.org%2Fv2%2F&locale=en',
      `403 GET /hub/login?next=%2Fhub%2Fuser%2F${UUID}%2Ftree`,
      `https://id.example.org/login?client_id=shop&state=${RANDOM}&nonce=${RANDOM}&code_challenge=${RANDOM}`,
      `Login: https://login.example.org/${UUID}/oauth2/v2.0/token`,
      `https://example.org/news?utm_medium=email&_hsenc=p2ANqtz-${RANDOM}&utm_content=2`,
    ],
    secret: [
      ...['code', 't', 'ticket', 'token', 'r'].map((name) => `https://staff.example.org/login.php?${name}=${RANDOM}`),
      `https://staff.example.org/login?next=%2Fcallback%2F${RANDOM}`,
      `https://staff.example.org/login?next=%2Fcallback%3Ftoken%3D${UUID}`,
      'https://staff.example.org/login?next=%2Fa%3Fpassword%3DWinter2026',
      'https://staff.example.org/login?db=mysql%3A%2F%2Fapp%3Awinter%40db1%2Fa',
      'https://staff.example.org/login?u=ada&p=Winter%402026%23a1',
      'https://staff.example.org/login?u=ada&x=bA7q%2Bgw%2Ff3bD',
      'https://staff.example.org/login?u=ada&x=Wi7%24nter%2126',
      `https://id.example.org/login?state=${RANDOM}&client_secret=${RANDOM}`,
      `https://id.example.org/login?state=${GITHUB_TOKEN}`,
      `https://id.example.org/login?state=a&${RANDOM}`,
      `Login: https://example.org/token/${UUID}`,
      `The token for the login is state=${RANDOM}`,
    ],
  },
  'a link to a console or a password manager': {
    harmless: [
      'Open [the vault](https://console.example.net/vault/secrets?region=us-east-2&query=tag%3Dbackup).',
      'https://console.example.net/secrets/list?search=all%3Dprod%2Fdb1&tab=v2',
      'The token is made in https://code.example.org/search?q=symbol:Accounts%23getUserToken&redirect=false',
      `[Password](https://start.1password.com/open/i?a=${LOWERCASE.toUpperCase()}&v=${LOWERCASE}&i=${LOWERCASE})`,
    ],
    secret: [
      `https://console.example.net/vault/secrets?region=us-east-2&value=${RANDOM}`,
      `https://console.example.net/vault/secrets?query=tag%3D${RANDOM}`,
      `[Password](https://share.1password.com/s#${RANDOM}${RANDOM})`,
      `[Password](https://example.org/open/i?v=${LOWERCASE})`,
      `[Password](https://start.1password.com/open/i?v=${LOWERCASE}&key=${RANDOM})`,
    ],
  },
  'the name of a pod, a node or a resource': {
    harmless: [
      'billing-worker-6d9f7c8b54-x2k4q   1/1   Running',
      'kubectl -n login logs external-secrets-7f9d8c6b5d-9zt2w',
      'It ran on `gke-prod-a-default-pool-4be1f2ac-0h28`.',
      'cart-empty-title-3f9a1c7e = Your cart is empty',
      'Create the secrets in s123t01-abc-<env>-kv',
      'zpool add tank ata-ACME_HX7260T4AL_K1GK5KND',
    ],
    secret: [
      'password: billing-worker-6d9f7c8b54-x2k4q',
      'token: billing-worker-6d9f7c8b54-x2k4q',
      'The password of staging is billing-worker-6d9f7c8b54-x2k4q',
      `Use billing-worker-${LOWERCASE}-x2k4q`,
      `Use x7kq9zt2-${LOWERCASE}-6d9f7c8b54-x2k4q`,
      'Use shop-api-key-3f9a1c7e5b-x2a4',
      'The token of staging is shop-live-3f9a1c7e5b',
      `Create the secrets with ${RANDOM}-<env>`,
      `Use ata-${RANDOM}`,
    ],
  },
  'a generated anchor': {
    harmless: [
      '## Clés (secrets) <a href="#f0-9f-94-91-cl-c3-a9s-secrets" id="f0-9f-94-91-cl-c3-a9s-secrets"></a>',
      'See [Tokens](#2-1-s3-k8s-e2e-v2) and [sha1sum](#sha1sum).',
      '## Tokens {#id-2.1-s3-k8s-e2e-v2}',
    ],
    secret: [
      `## Secrets <a href="#${RANDOM}"></a>`,
      `See [the token](#${LOWERCASE}).`,
      `## Token ${RANDOM} <a href="#token-1" id="token-1"></a>`,
      'The token of staging is "f0-9f-94-91-cl-c3-a9s-secrets"',
    ],
  },
  'an ID': {
    harmless: [
      `The record is \`AxB-item-${UUID}\`.`,
      `Look for eu1a-${UUID}-r2d2 in the log.`,
      `Via: SIP/2.0/UDP 192.0.2.1:5060;rport;branch=z9hG4bKPj${UUID}`,
      `WWW-Authenticate: Digest realm="login", nonce="${RANDOM}"`,
      `From: "Ada" <sip:200@192.0.2.1>;tag=${RANDOM}`,
      `{\\"state\\":\\"Up\\",\\"call_id\\":\\"${RANDOM}\\"}`,
    ],
    secret: [
      `token: AxB-item-${UUID}`,
      `Use AxB-key-${UUID}`,
      `Use AxB-${UUID}-${RANDOM.slice(0, 12)}`,
      `From: <sip:200@192.0.2.1>;secret=${RANDOM}`,
      `NONCE_KEY="${RANDOM}"`,
      `The token is in a;tag=${RANDOM}`,
      `{\\"session_id\\":\\"${RANDOM}\\"}`,
      `{\\"call_id\\":\\"1\\",\\"token\\":\\"${RANDOM}\\"}`,
    ],
  },
  "a request's UUID": {
    harmless: [
      `{ "SecretId": "db", "ClientRequestToken": "${UUID}" }`,
      `client_request_token = "${UUID.toUpperCase()}"`,
      `aws secretsmanager rotate-secret --client-request-token ${UUID}`,
      `aws ec2 run-instances --client-token "${UUID}"`,
      `https://ec2.example.org/?Action=RunInstances&ClientToken=${UUID}&Version=2016-11-15`,
      `<clientToken>${UUID}</clientToken>`,
      `X-Amzn-Client-Token: ${UUID}`,
      `The **idempotency token** is ${UUID}.`,
      ...['RequestToken', 'IdempotencyToken', 'CreationToken', 'ChangeToken', 'LockToken', 'correlation_token'].map(
        (name) => `${name}: ${UUID}`,
      ),
      ...['paymentIdempotencyKey', 'DEDUPLICATION_KEY'].map((name) => `${name}=${UUID}`),
    ],
    secret: [
      ...['HEROKU_API_KEY', 'token', 'X-Postmark-Server-Token', 'client_secret', 'transactionKey'].map(
        (name) => `${name}: ${UUID}`,
      ),
      // Vault's tokens were UUIDs.
      ...['client_token', 'VAULT_CLIENT_TOKEN', 'vaultClientToken'].map((name) => `"${name}": "${UUID}"`),
      ...['oauth_request_token', 'authRequestToken', 'exchangeToken', 'unlockToken', 'API_REQUEST_KEY'].map(
        (name) => `${name}=${UUID}`,
      ),
      `vault-login --client-token ${UUID}`,
      ...[
        'vault auth.ClientToken',
        'vault.clientToken',
        'OAuth request_token',
        'password change_token',
        'REQUEST_KEY',
      ].map((name) => `${name}=${UUID}`),
      `ClientRequestToken: ${RANDOM}`,
      `ClientRequestToken: ${UUID}-${RANDOM}`,
      `ClientRequestToken=${UUID}&${RANDOM}`,
      `ClientRequestToken=${UUID}&token=${UUID}`,
      `{ "ClientRequestToken": "${UUID}", "ApiKey": "${UUID}" }`,
    ],
  },
  'a jq filter or a name in code': {
    harmless: [
      "store read signing | jq -r '.items.private_key|@base64d' > signing.pem",
      "kubectl get secret db -o json | jq '.data | map_values(@base64d)'",
      "store read token | jq -r '.v2.s3.k8s'",
      'PasswordInput has the field `oldWrapBKey`.',
    ],
    secret: [
      `echo token ${RANDOM} | jq -R '@base64d'`,
      `jq '.private_key|@${RANDOM}'`,
      `jq '.token = "${RANDOM}"'`,
      `store read token | jq -r '.${RANDOM}'`,
      'password: @base64d7!',
      'password: oldWrapBKey',
      `PasswordInput has the value ${RANDOM}Key`,
    ],
  },
  'a sample password': {
    harmless: [
      ...['localhost', 'localhost:3306', '127.0.0.1', '[::1]', 'db.localhost'].map(
        (host) => `DATABASE_URL=mysql://scott:tiger@${host}/shop`,
      ),
      'postgres://app:devpass1@localhost/shop',
      'postgres://app:local_dev@localhost/shop',
      'mysql://app:test@db/shop',
      'DATABASE_URL="postgres://<username>:<password>@localhost:<port>/shop"',
      'postgres://_user_:_password_@_host_/_database_',
      'TOKEN="Bearer x7Kq-9Zt2Lm....4PaR8_v"',
    ],
    secret: [
      ...[RANDOM, LOWERCASE, 'Zq8vLm2x', 'Winter2026!', 'xkqzvbnmwp', 'maple-otter-cabin-river'].map(
        (password) => `postgres://app:${password}@localhost/shop`,
      ),
      ...['db', 'localhost.example.org', 'localhost-db', '127.0.0.1.example.org', 'localhost@db'].map(
        (host) => `mysql://scott:tiger@${host}/shop`,
      ),
      `mysql://scott:tiger@localhost/shop?password=${RANDOM}`,
      '<password>@Winter2026</password>',
      'postgres://app:_winter_@db/shop',
      `TOKEN="Bearer ${RANDOM}...and"`,
    ],
  },
};

describe('the secret scanner', () => {
  for (const [kind, { harmless, secret }] of Object.entries(KINDS)) {
    it(`lets ${kind} through`, () => {
      assert.deepEqual(harmless.filter(findSecret), []);
    });

    it(`finds a secret that resembles ${kind}`, () => {
      const missed = secret.filter((text) => findSecret(text) === undefined);
      assert.deepEqual(missed, []);
    });

    it(`finds a secret beside ${kind}`, () => {
      for (const text of harmless) {
        for (const { text: sample } of secretSamples(1)) {
          for (const both of [`${text} ${sample}`, `${sample} ${text}`])
            assert.notEqual(findSecret(both), undefined, both);
          assert.equal(findSecrets(`${text}\n${sample}`)[0]?.line, 2, `${text}\n${sample}`);
        }
      }
    });
  }
});
