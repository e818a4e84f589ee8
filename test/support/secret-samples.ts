/**
 * Uses a seed to generate text that contains fake secrets. This file holds only templates, so that secret scanners
 * don't report a leak. In a template, `{a36}` means 36 letters and digits; the `a` selects one of the
 * {@link ALPHABETS}.
 */
const LOWER = 'abcdefghijklmnopqrstuvwxyz';
const UPPER = LOWER.toUpperCase();
const DIGITS = '0123456789';

const ALPHABETS: Readonly<Record<string, string>> = {
  a: LOWER + UPPER + DIGITS,
  b: `${LOWER}${UPPER}${DIGITS}+/`,
  d: DIGITS,
  h: `${DIGITS}abcdef`,
  k: `${UPPER}234567`,
  p: `${LOWER}${UPPER}${DIGITS}!#$&*+?@^~`,
  u: UPPER + DIGITS,
  w: `${LOWER}${UPPER}${DIGITS}_-`,
};

const PEM = (kind: string): string => `-----BEGIN ${kind}-----\n{b64}\n{b64}\n-----END ${kind}-----`;

const FORMS: readonly string[] = [
  ...['AKIA{k16}', 'ASIA{k16}', 'aws_secret_access_key = {b40}', 'AWS_SECRET_ACCESS_KEY="{b40}"'],
  ...['ghp_{a36}', 'github_pat_{a22}_{a59}', 'git clone https://x-access-token:ghs_{a36}@github.com/o/r'],
  ...['glpat-{w20}', 'glrt-{w20}', 'xoxb-{d12}-{d12}-{a24}', 'xapp-1-A{u10}-{d13}-{h64}'],
  ...['https://hooks.slack.com/services/T{u8}/B{u8}/{a24}', 'sk_live_{a24}', 'rk_test_{a24}', 'whsec_{a32}'],
  ...[
    'AIza{w35}',
    'GOCSPX-{w28}',
    'npm_{a36}',
    '//registry.example.org/:_authToken={a36}',
    'pypi-AgEIcHlwaS5vcmc{w70}',
  ],
  ...['sk-{a20}T3BlbkFJ{a20}', 'sk-proj-{w74}T3BlbkFJ{w74}', 'sk-ant-api03-{w93}AA', 'hf_{a34}', 'gsk_{a52}'],
  ...[
    'SG.{w22}.{w43}',
    'SK{h32}',
    'key-{h32}',
    'dop_v1_{h64}',
    'shpat_{h32}',
    'dapi{h32}',
    'hvs.{w90}',
    'dckr_pat_{a27}',
  ],
  ...['AccountName=files;AccountKey={b86}==;EndpointSuffix=core.windows.net', 'acme_service_{a40}'],
  ...[
    'eyJhbGciOiJIUzI1NiJ9.eyJzdWIiOiIxMjM0NTY3ODkwIn0.{w43}',
    'Authorization: Bearer {a40}',
    'Authorization: Basic {a28}==',
  ],
  ...[PEM('PRIVATE KEY'), PEM('RSA PRIVATE KEY'), PEM('OPENSSH PRIVATE KEY'), PEM('EC PRIVATE KEY')],
  '-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\nDEK-Info: AES-128-CBC,{h32}\n\n{b64}',
  '-----BEGIN PGP PRIVATE KEY BLOCK-----\nVersion: GnuPG v2\n\n{b64}',
  '"private_key": "-----BEGIN PRIVATE KEY-----\\n{b64}\\n"',
  ...[
    'postgres://app:{a12}@db.internal:5432/app',
    'mongodb+srv://admin:winter@cluster0.example.net/db',
    'redis://:{a16}@cache:6379',
  ],
  ...[
    'password = "{p16}"',
    'DB_PASSWORD={a20}',
    '"password": "{p16}"',
    '**Password**: {p16}',
    '<password>{a16}</password>',
  ],
  ...[
    'Server=db;User Id=sa;Password={a16};',
    '--password {a18}',
    'The password of staging is `{p18}`',
    'curl -u admin:{a18} https://x.org',
  ],
  ...[
    'client_secret: {a32}',
    'api_key = "{h32}"',
    "apiKey: '{a24}'",
    'SECRET_KEY={p50}',
    '"token": "{w22}"',
    'x-api-key: {a32}',
  ],
  ...[
    'session_secret => {b44}',
    'export STRIPE_KEY={a28}',
    '| API key | {a32} |',
    'https://x.org/files?access_token={a30}&page=1',
  ],
];

/** A seeded random number generator (mulberry32), uniform enough for test text. */
function randomFrom(seed: number): () => number {
  let state = seed;
  return () => {
    state = (state + 0x6d2b79f5) | 0;
    let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
    mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 0x1_0000_0000;
  };
}

export interface SecretSample {
  readonly form: string;
  readonly text: string;
  /** The random parts of the secret, which must never appear in any output. */
  readonly values: readonly string[];
}

/** Generates one sample per template. */
export function secretSamples(seed: number): readonly SecretSample[] {
  const random = randomFrom(seed);
  return FORMS.map((form) => {
    const values: string[] = [];
    const text = form.replaceAll(/\{([a-z])(\d+)\}/g, (whole, name: string, length: string) => {
      const letters = ALPHABETS[name] ?? whole;
      const value = Array.from({ length: Number(length) }, () => letters[Math.floor(random() * letters.length)]).join(
        '',
      );
      values.push(value);
      return value;
    });
    return { form, text, values };
  });
}

/** Text that mentions or resembles a secret but doesn't contain one. */
export const CLEAN_TEXTS: readonly string[] = [
  'Passwords are hashed with Argon2id (m=19456, t=2, p=1), never with SHA-1 or bcrypt below cost 12.',
  'Set `DB_PASSWORD=${DB_PASSWORD}` and `API_KEY=$API_KEY`; nothing else belongs into compose.yaml.',
  'password: <your password>\ntoken: YOUR_API_TOKEN\nsecret: changeme',
  'const token = await getAccessToken2(request.headers.authorization);',
  'The token is refreshed 30 s before it expires; see OAuth2Client.refreshAccessToken.',
  'password = os.environ["DB_PASSWORD"]',
  'apiKey: process.env.STRIPE_KEY_V2,',
  'docker pull postgres:16.4-alpine3.20@sha256:0f2b1c4f8f7de9aa37e1ab1a22a3d9fcbdc1c2d7a5f7b2a4e0c9c6f1b7d4e3a2',
  'Fixed in 3f786850e387550fdab836ed7e6dc881de23001b: tokens are compared in constant time.',
  '"integrity": "sha512-8HzDwTRv0lLkQmO1uWw1G3c8pXlTfBzJd5oN9bYq7eKx2rVtPs4hUgZiAaEyMnC6=="',
  'The request id 0199f3a2-7c1d-7a52-9d8e-2b6f0f6f7c11 is in every log line.',
  'postgres://postgres:postgres@localhost:5432/test is the address in continuous integration.',
  'postgres://user:password@host/db, https://<user>:<token>@github.com, amqp://$USER:$PASS@broker',
  'Keys begin with `sk-ant-`, `ghp_` or `AKIA`; push protection knows them. Ours look like ghp_xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx.',
  'A private key file begins with `-----BEGIN PRIVATE KEY-----`; reject it in review.',
  'See https://docs.example.com/document/d/1Oft4akc6dZfhhOjosNPbFpcLUOUjz7YG7QPcVZi8hww/edit for the credentials policy.',
  'Use kebab-case for class names: sk-fading-circle-container, task-list-item-checkbox-wrapper.',
  'The base image is ubuntu22-cuda12-py311-torch2-x86-64 for all jobs.',
  'Build on `node20-alpine3-arm64v8-pg16-redis7` and win2022-vs2022-net8-x64-ltsc2022.',
  'The cluster eks-prod-eu1-k8s-v1-29-m5-2xl serves Qwen2-VL-7B-Q4_K_M-fp16-v2 and ResNet50_ImageNet1K_FP16_B32_v2.',
  'The token has the &#x60;aud&#x60; claim. Set the password with &#x60;activate&#x3D;true&#x60;.',
  'LastPass: see https://support.example.com/s/item?language=en_US&bundleId=help&hl=de_DE&gl=US',
  'ssh-ed25519 keys are allowed, RSA below 3072 bits is not.',
  '| `SESSION_SECRET` | rotation logs everybody out |\n| `AUTH_SECRET` | Argon2id pepper |',
  'ctx_cli_<id>_<secret>_<check> is the form of a token; ctx_cli_0123 is none.',
];
