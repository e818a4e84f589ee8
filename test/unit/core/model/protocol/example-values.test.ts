import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { findSecret } from '../../../../../core/model/protocol/secret-scanner';
import { secretSamples } from '../../../../support/secret-samples';

const RANDOM = ['x7Kq9Zt2', 'Lm4PaR8v', 'N3cW6yHb', 'E5uJ1dGs'].join('');
const IMAGE_DATA = createHash('shake256', { outputLength: 3000 }).digest('base64');

const assertClean = (texts: readonly string[]): void => assert.deepEqual(texts.filter(findSecret), []);

describe('the secret scanner', () => {
  it('lets placeholders through', () => {
    assertClean([
      'Log in with a token: `crm://user:pass@host?token=SECURITY_TOKEN`',
      'The credentials are in smtp://user:pass@mx1:25',
      'The login has the form user:pass@db1',
      ...['DB_PASSWORD', 'mypassword', 'db-password', 'pw', 'YourPasswordHere', '…', '#{password}', 'API_KEY'].map(
        (password) => `postgres://app:${password}@db/shop`,
      ),
      'https://example.org/a?password=secret&token=mytoken&page=1',
      'passcode=MyPasscode',
      'password: ChangeMe!',
      'Authorization: Bearer eyJhbGciOiJSU...',
      `"token": "${RANDOM}…"`,
      'ANTHROPIC_API_KEY=sk-ant-your-api-key-goes-right-here',
      '$secret://$manager/$id/$name',
    ]);
  });

  it('lets example IDs through', () => {
    assertClean([
      `"id": "reply-${RANDOM}"`,
      `POST /login with requestId=${RANDOM}`,
      `Idempotency-Key: ${RANDOM}`,
      `An ID looks like shipment_${RANDOM}.`,
      `The card belongs to cus_${RANDOM}.`,
      'The login created parcel_01J8Z3K7Q2M9X4T6V5B1N0C8RD.',
      'Deploy dev-3f786850e387550fdab836ed7e6dc881de23001b-20260131090714',
      'See [the post](2026-pypi-now-supports-archiving-old-projects.md).',
    ]);
  });

  it('lets the names of keys through', () => {
    assertClean([
      '- key: quota.daily_limit__41d9b3f7',
      'key: exports/2026/q1/a1b2c3d4.csv',
      'cache_key = "u42-p7-en1-x9y8"',
      'secretName: s12t01-pay-kv3',
      'The token is in S3_K8S_V2_KEY.',
      'password = dbPassword',
      'password: env.DB_PASS',
      'secret: k8s-s3-key-v2',
    ]);
  });

  it('lets images through, whatever their caption or data', () => {
    const wrapped = IMAGE_DATA.replaceAll(/.{76}/g, '$&\n> ');
    assertClean([
      `![The login flow](data:image/png;base64,${IMAGE_DATA})`,
      `![Flow](data:image/png;base64,${IMAGE_DATA}/EAAB${RANDOM})`,
      `<img alt="Token" src="data:image/svg+xml;charset=utf-8;base64,${wrapped}/EAAB${RANDOM}">`,
      `[password-reset]: <data:image/jpeg;base64,${IMAGE_DATA}>`,
      '![Login](data:image/gif;base64,R0lGODlhAQABAAAAACw=)',
      '![Login](data:image/svg+xml,%3Csvg%20width%3D%2210%22%3E%3C%2Fsvg%3E)',
      `![Login](https://img.example.org/${RANDOM})`,
    ]);
  });

  it('still finds secrets that resemble those', () => {
    const texts = [
      ...['key', 'session_id', 'secret_id', 'signing_key', 'The token for this ID', 'The password is valid'].map(
        (name) => `${name}: ${RANDOM}`,
      ),
      `key: prod.billing.${RANDOM}`,
      `| API key | org_${RANDOM} |`,
      'api_key: live_pay_41d9b3f7',
      `id: ghp_${RANDOM}`,
      `Confirm pi_${RANDOM}_secret_${RANDOM}`,
      `The token is ${RANDOM}...`,
      ...['tiger-monkey', 'acme_prod_pass', 'shopProdPassword'].map((password) => `postgres://app:${password}@db`),
      ...['unlock_key', 'escrow_key', 'SECRET_CACHE_KEY', 'FEATURE_FLAG_KEY', 'WEBSOCKET_KEY'].map(
        (name) => `${name}=${RANDOM}`,
      ),
      `Use client id shop and key ${RANDOM}`,
      'password: goldenCompass',
      'password: MyPassword7!',
      'password: pass@Word7',
      'password: secret&x7Kq9Zt2',
      'postgres://app:WINTER_HORSE@db/shop',
      'postgres://app:s3cret-pass@db/shop',
      `crm://user:pass@host?token=${RANDOM}`,
      `![Build](https://example.org/badge.svg?token=${RANDOM})`,
      `![Login](data:image/png;base64,ghp_${RANDOM})`,
    ];
    for (const text of texts) assert.notEqual(findSecret(text), undefined, text);
  });

  it('still finds every secret below an image', () => {
    for (const { text } of secretSamples(1))
      assert.equal(findSecret(`[login]: data:image/png;base64,${IMAGE_DATA}\n${text}`)?.line, 2, text);
  });
});
