import assert from 'node:assert/strict';
import { HubError } from '../../../../core/base/errors';
import { readDatabaseUrl, parseDatabaseUrl } from '../../../../hub/config/database-url';

const refusal = (text: string): string => {
  try {
    parseDatabaseUrl(text);
  } catch (error) {
    assert.ok(error instanceof HubError && error.code === 'config');
    return error.message;
  }
  return assert.fail(`${text} was taken`);
};

describe('database URL', () => {
  it('is displayed with its hosts, database and schema, but never the user or password', () => {
    const url = parseDatabaseUrl('postgres://ada:secret@localhost:5433,127.0.0.1/ctx?schema=team_a');
    assert.equal(url.schema, 'team_a');
    assert.equal(url.location, 'localhost:5433/ctx, 127.0.0.1:5432/ctx (schema team_a)');
    assert.deepEqual(
      url.servers.map((server) => new URL(server.url).host),
      ['localhost:5433', '127.0.0.1'],
    );
    assert.equal(
      parseDatabaseUrl('postgresql:///ctx?host=/run/postgresql').location,
      '/run/postgresql/ctx (schema ctx_hub)',
    );
  });

  it('requires a verified certificate for a remote host, unless the operator opts out', () => {
    const base = 'postgres://ada:secret@db.example.org/ctx';
    assert.match(refusal(base), /Refusing to connect to the database at db\.example\.org.*sslmode=verify-full/);
    for (const mode of ['require', 'prefer', 'no-verify']) refusal(`${base}?sslmode=${mode}`);
    refusal('postgres://ada:secret@localhost,db.example.org/ctx');
    refusal('postgres://ada:secret@localhost/ctx?host=db.example.org');
    parseDatabaseUrl(`${base}?sslmode=verify-full`);
    parseDatabaseUrl(`${base}?sslmode=disable`);
  });

  it('is rejected without being echoed if it is invalid', () => {
    for (const text of [
      '',
      'secret',
      'mysql://ada:secret@localhost/ctx',
      'postgres://ada:secret@localhost',
      'postgres://ada:se/cret@localhost/ctx',
      'postgres://ada:12/cret@localhost/ctx',
      'postgres://ada:secret/ctx',
    ]) {
      assert.doesNotMatch(refusal(text), /ada|cret/);
    }
    assert.match(refusal('postgres://localhost/ctx?schema=a-b'), /schema name "a-b"/);
  });

  it('is read from a file or the environment', () => {
    const io = { cwd: '/', env: { CTX_HUB_ENGINE_URL: 'postgres://localhost/ctx\n' } };
    assert.equal(readDatabaseUrl(undefined, io)?.location, 'localhost:5432/ctx (schema ctx_hub)');
    assert.equal(readDatabaseUrl(undefined, { ...io, env: {} }), undefined);
  });
});
