import assert from 'node:assert/strict';
import { HubError } from '../../../../../core/base/errors';
import { checkForSecrets, findSecret, findSecrets } from '../../../../../core/model/protocol/secret-scanner';
import { formatToken, TOKEN_KINDS } from '../../../../../core/model/protocol/token';
import { CLEAN_TEXTS, secretSamples } from '../../../../support/secret-samples';

const SEEDS = Array.from({ length: 50 }, (_, seed) => seed);
const inEntry = (text: string): string => `Deploying to staging\n\n**Lesson**: it worked with ${text}`;

describe('secrets', () => {
  it('in more than 60 formats are almost always detected, in any position', () => {
    const missed = new Map<string, number>();
    const samples = SEEDS.flatMap(secretSamples);
    for (const { form, text } of samples) {
      for (const variant of [text, inEntry(text), `Title\n\n\`\`\`sh\n${text}\n\`\`\``]) {
        if (findSecret(variant) === undefined) missed.set(form, (missed.get(form) ?? 0) + 1);
      }
    }
    const count = [...missed.values()].reduce((sum, misses) => sum + misses, 0);
    assert.ok(secretSamples(0).length >= 60);
    assert.ok(count / (3 * samples.length) < 0.01, JSON.stringify([...missed]));
    // The scanner detects every secret format, missing only the rare values that happen to look like words.
    for (const [form, times] of missed) assert.ok(times / (3 * SEEDS.length) < 0.1, form);
  });

  it("include the password of a connection string in each driver's syntax, and the address of a chat's webhook", () => {
    const password = ['Blu3', 'Falcon9'].join('');
    const hook = ['q3vk8xwm1tby7', 'ulp9rcn5dhs9g'].join('');
    const texts = `app:PW@tcp(db:3306)/shop | app:winter@tcp(db)/shop | app:a@b/PW@unix(/run/mysql.sock)/shop
      | DSN="app:PW@(db:3306)/shop" | app:PW@/shop | app:PW@db:5432/shop | app:PW@db.example.org/shop
      | jdbc:oracle:thin:app/PW@db.example.org:1521/shop | jdbc:oracle:thin:app/winter@shop | sqlplus -s app/winter@shop
      | app/winter@db:1521/shop | app/winter@//db/shop | app/PW@db.example.org | app/PW@(DESCRIPTION=(ADDRESS=
      | postgres://app:PW/3x@db.example.org/shop | mysql://app:/PW@db/shop | redis://:a/PW/@cache:6379
      | amqp://app:42/PW@broker.example.org | https://app:PW/3x@git.example.org/shop
      | https://chat.example.org/hooks/${hook} | http://chat:8065/team/hooks/${hook}.
      | https://chat.example.org/hooks/${hook.slice(0, 24)}/${hook}${hook}`;
    for (const text of texts.replaceAll('PW', password).split(/\s+\| /))
      assert.deepEqual(
        findSecrets(inEntry(text)).map(({ line }) => line),
        [3],
        text,
      );
  });

  it('do not include an address without a password, or one that only resembles a connection string', () => {
    const texts = `deploy@tcp(db.example.org:3306)/shop user:password@tcp(db)/shop app:$DB_PASS@tcp(db)/shop
      root:admin@tcp(127.0.0.1:3306)/shop jdbc:oracle:thin:@db:1521/shop jdbc:oracle:thin:user/password@db:1521/shop
      http://localhost:3000/@ada/posts https://example.org:8443/users/ada@example.org http://api:8080/ada@example.org
      http://host:port/ada@example.org file://C:/Users/ada@example.org/notes docker://registry.example.org:5000/app@sha256:12
      mailto:ada2@example.org sip:1001@example.org:5060 user:ada@example.org actions/checkout@v4 org/Repo2@v1.2.x
      ada/bob@example.org HTTP/web1.example.org@EXAMPLE.ORG git+ssh://git@example.org:org/repo@release/1
      https://chat.example.org/hooks/xxxxxxxxxxxxxxxxxxxxxxxxx1 src/hooks/useimperativehandleexample.ts`;
    for (const text of texts.split(/\s+/)) assert.equal(findSecret(inEntry(text)), undefined, text);
  });

  it('are not reported in clean text', () => {
    for (const text of CLEAN_TEXTS) assert.equal(findSecret(inEntry(text)), undefined, text);
  });

  it('are detected just as well in a quotation', () => {
    const texts = SEEDS.flatMap(secretSamples).map(({ text }) => text);
    for (const text of [...texts, `Private-Lines: 1\n${'AAAAIQ'.repeat(4)}`].filter((sample) => findSecret(sample)))
      assert.deepEqual(findSecret(text.replaceAll(/^/gm, '> ')), findSecret(text), text);
  });

  it('are detected just as well where a generator has escaped quotes and equals signs', () => {
    const escape = (text: string): string =>
      text.replaceAll('`', '&#x60;').replaceAll('=', '&#x3D;').replaceAll("'", '&#x27;');
    for (const { text } of secretSamples(1)) assert.deepEqual(findSecrets(escape(text)), findSecrets(text), text);
  });

  it('do not include the names of standards and functions beside a word such as "token"', () => {
    const names = `mTLS+OAuth2 SigV4-based RS256/ES256 OAuth2/OIDC+PKCE X25519+ChaCha20 authN/authZ IPv4/IPv6 **OAuth2.1+DPoP**
      findAllByUserId toBase64Url getV2ApiKey ApiGatewayV2 v1alpha1 S3+KMS-backed Auth0+Okta sqlite3@5.1.7 adr/ADR-31.md`;
    for (const name of names.split(/\s+/)) assert.equal(findSecret(`The token goes through ${name}.`), undefined, name);
    for (const text of ['Password: Argon2id', 'The password is SHA256-hashed.', 'Auth: mTLS+OAuth2+DPoP'])
      assert.equal(findSecret(text), undefined, text);
    for (const text of [
      'The token of staging is OAuth2-x7Kq9Zt2Lm4P',
      'The password of staging is Redis7-php8-Vue3',
      'The password of staging is MyDogIsOnTv',
      'password: OAuth2024',
      'password: Argon2Horse',
    ])
      assert.notEqual(findSecret(text), undefined, text);
  });

  it('do not include a UUID with ordinary words around it, unless a word suggests a key', () => {
    const uuid = ['7c2f4a90', '3b1d', '4e6f', '8a25', '9d0c1e5b7f34'].join('-');
    for (const text of [
      `order-${uuid}`,
      `INV_${uuid.toUpperCase()}.`,
      `test-run-${uuid}-retry2`,
      `report-${uuid}.pdf`,
      `test21obc-${uuid}`,
    ])
      assert.equal(findSecret(inEntry(text)), undefined, text);
    for (const text of [`sdk-${uuid}`, `apikey-${uuid}`, `token: order-${uuid}`, `acme-${uuid}-x7Kq9Zt2Lm4P`])
      assert.notEqual(findSecret(inEntry(text)), undefined, text);
  });

  it('are detected in sentences, but AWS example keys and names are not reported', () => {
    assert.equal(findSecret(inEntry('the account. Its password is: correct-Horse7battery!'))?.kind, 'a password');
    for (const text of [
      'AWS_ACCESS_KEY_ID=AKIAIOSFODNN7EXAMPLE',
      'aws_secret_access_key = wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY',
      'arn:aws:secretsmanager:us-east-1:123456789012:secret:prod/db-AbCdEf',
    ]) {
      assert.equal(findSecret(inEntry(text)), undefined, text);
    }
  });

  it('are reported by kind and line, never by value', () => {
    const [first] = secretSamples(1);
    const content = inEntry(`this:\n\n    ${first?.text ?? ''}`);
    assert.deepEqual(findSecret(content), { kind: 'an AWS access key', line: 5, isCtxToken: false });
    assert.throws(
      () => checkForSecrets({ content }),
      (error: unknown) => {
        assert.ok(error instanceof HubError && error.code === 'secret_found');
        assert.match(error.message, /^Line 5 of the entry contains what looks like an AWS access key/);
        return !error.message.includes(first?.values[0] ?? '');
      },
    );
    assert.equal(checkForSecrets({ content, allow_secret: true })?.line, 5);
  });

  it('are all listed, each once and with its line', () => {
    const samples = secretSamples(1).map(({ text }) => text);
    let line = 1;
    const expected = samples.map((text) => {
      const secret = { ...findSecret(text), line };
      line += text.split('\n').length + 1;
      return secret;
    });
    for (const lineEnd of ['\n', '\r\n'])
      assert.deepEqual(findSecrets(samples.join('\n\n').replaceAll('\n', lineEnd)), expected);
    assert.deepEqual(findSecrets(CLEAN_TEXTS.join('\n')), []);
  });

  it('are all listed when they share a line, or when invisible characters hide some', () => {
    const [aws = ''] = secretSamples(1).map(({ text }) => text);
    const token = formatToken({ kind: 'adm', id: 'a1'.repeat(8), secret: 'b2'.repeat(32) });
    const lines = [
      `${aws} postgres://app:winter@db ${token} ${token}`,
      `${aws.slice(0, 9)}\u200b${aws.slice(9)}`,
      `KEY\u200b${aws}`,
      `ghp_${'x'.repeat(36)}/${aws}`,
    ];
    assert.deepEqual(
      findSecrets(lines.join('\n')).map(({ line, kind }) => `${line} ${kind}`),
      [
        '1 an AWS access key',
        '1 a URL with a password',
        '1 a ctx token',
        '1 a ctx token',
        '2 an AWS access key',
        '3 an AWS access key',
        '4 an AWS access key',
      ],
    );
  });

  it('are found with invisible characters inside', () => {
    for (const { text, values } of secretSamples(1)) {
      const [secret = ''] = values;
      for (const hidden of ['\u200b', '\u2060', '\u00ad', '\u{e0041}']) {
        const split = text.replace(secret, `${secret.slice(0, 6)}${hidden}${secret.slice(6)}`);
        assert.equal(findSecret(inEntry(`this:\n\n    ${split}`))?.line, 5, JSON.stringify(hidden));
      }
    }
    const token = formatToken({ kind: 'adm', id: 'a1'.repeat(8), secret: 'b2'.repeat(32) });
    assert.equal(findSecret(`${token.slice(0, 9)}\u200b${token.slice(9)}`)?.isCtxToken, true);
  });

  it('issued by ctx can never be allowed, in any context', () => {
    for (const kind of TOKEN_KINDS) {
      const token = formatToken({ kind, id: 'a1'.repeat(8), secret: 'b2'.repeat(32) });
      for (const content of [token, inEntry(token), `x${token}y`, `${secretSamples(1)[0]?.text ?? ''}\n"${token}"`]) {
        assert.throws(() => checkForSecrets({ content, allow_secret: true }), /contains a ctx token/);
      }
      // A value with the wrong check digits is not a valid token.
      assert.notEqual(findSecret(`${token.slice(0, -1)}x`)?.isCtxToken, true);
    }
  });

  it('are detected wherever secretlint detects one', async () => {
    const { lintSource } = await import('@secretlint/core');
    const { creator } = await import('@secretlint/secretlint-rule-preset-recommend');
    const config = { rules: [{ id: '@secretlint/secretlint-rule-preset-recommend', rule: creator }] };
    let found = 0;
    for (const { text } of [1, 2, 3].flatMap(secretSamples)) {
      const source = { filePath: 'entry.md', ext: '.md', contentType: 'text' as const, content: inEntry(text) };
      const { messages } = await lintSource({ source, options: { config } });
      if (messages.length === 0) continue;
      found++;
      assert.notEqual(findSecret(source.content), undefined, text);
    }
    assert.ok(found > 30, `the oracle sees only ${found}`);
  });

  it('are scanned for in linear time, even in 1 MiB of worst-case text', () => {
    const size = 1 << 20;
    const worst = [
      'ctx_cli_',
      '-----BEGIN ',
      '-',
      '://a:b',
      `://${'a'.repeat(200)}:`,
      'eyJ-',
      'eyJaaaaaaaa',
      'aB3$aB3$ ',
      'a-',
      '1a-',
    ];
    worst.push(
      'password=',
      'key=aB1cD2eF3 ',
      '0123456789abcdef0123456789abcdef-',
      'Private-Lines: 1',
      `SG.${'a'.repeat(30)}.`,
      'aB1',
      'key=aB1cD2eF3gH4\n',
      '://a:b@',
      'https://a.b/login?r=%2Fa1%2Fb2',
      '%25a1',
      `ghp_${'x'.repeat(30)}/`,
      `data:image/png;base64,${`${'aB1'.repeat(20)}\n`.repeat(5000)}`,
    );
    for (const piece of worst) {
      const began = process.cpuUsage();
      findSecrets(piece.repeat(Math.ceil(size / piece.length)));
      const { user, system } = process.cpuUsage(began);
      // This scan takes about 0.1 s. With a quadratic pattern, it would take minutes.
      assert.ok(user + system < 3_000_000, `${piece}: ${user + system} µs`);
    }
  });
});
