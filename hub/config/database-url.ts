/** Parses and validates the database URL. The URL contains a password, so it must never appear in a message. */
import fs from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import { isLoopbackHost } from '../../core/protocol/hub-address';
import { readSmallFile } from '../../core/machine/files/regular-file';
import type { ProgramIo } from '../../core/base/program-io';

export type DatabaseUrl = Readonly<ReturnType<typeof parseDatabaseUrl>>;
export type DatabaseServer = Readonly<ReturnType<typeof serverOf>>;

const DEFAULT_SCHEMA = 'ctx_hub';
const DEFAULT_PORT = '5432';
const EXAMPLE = 'postgres://user:password@db.example.org/ctx?sslmode=verify-full';
/**
 * Captures four parts of the URL: the scheme and user, the hosts, the path, and the query. An @ in the path indicates
 * an unescaped slash in the password.
 */
const FORM = /^(postgres(?:ql)?:\/\/(?:[^@/?#]*@)?)([^@/?#]*)(\/[^@?#]*)?(\?[^#]*)?$/;
/** The `sslmode` values allowed for remote servers. */
const SAFE_MODES: ReadonlySet<string> = new Set(['verify-full', 'verify-ca', 'disable']);
const SCHEMA = /^[a-z_][a-z0-9_]{0,62}$/;

const bad = (why: string): HubError =>
  new HubError('config', `The database URL ${why}. Use the form ${EXAMPLE} (encode a / in the password as %2F)`);

/** System CA bundle locations on Debian, Red Hat, Alpine and macOS. */
const SYSTEM_CA_BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/cert.pem',
];

/** Rewrites `sslmode` and `sslrootcert` so that the client library interprets them the way libpq does. */
function normalizeSslOptions(query: URLSearchParams, env: ProgramIo['env']): void {
  const [mode, root] = [query.get('sslmode'), query.get('sslrootcert')];
  if (root === 'system') {
    if (mode !== 'verify-full') throw bad('needs sslmode=verify-full with sslrootcert=system');
    const found = [env['SSL_CERT_FILE'], ...SYSTEM_CA_BUNDLES].find(
      (file) => file !== undefined && fs.existsSync(file),
    );
    if (found === undefined)
      throw bad('sets sslrootcert=system, but no system CA bundle was found: specify a CA file instead');
    query.set('sslrootcert', found);
  }
  if (mode !== 'verify-ca') return;
  if (root === null) throw bad('needs sslrootcert=<file> with sslmode=verify-ca');
  query.set('uselibpqcompat', 'true');
}

function serverOf(start: string, host: string, rest: string, query: URLSearchParams) {
  const url = `${start}${host}${rest}?${query.toString()}`;
  const parsed = URL.canParse(url) ? new URL(url) : undefined;
  // Don't include the invalid host in the error. If the URL has no host, the text in its place is the user name and
  // password.
  if (parsed === undefined) throw bad('has an invalid host');
  const name = query.get('host') ?? decodeURIComponent(parsed.hostname).replace(/^\[(.*)\]$/, '$1');
  const isSocket = name === '' || name.startsWith('/');
  const port = query.get('port') ?? (parsed.port === '' ? DEFAULT_PORT : parsed.port);
  const mode = query.get('sslmode') ?? '';
  if (!isSocket && !isLoopbackHost(name) && !SAFE_MODES.has(mode)) {
    throw new HubError(
      'config',
      `Refusing to connect to the database at ${name}: passwords and entries would be sent to an unverified server. Add sslmode=verify-full to the URL ` +
        '(and sslrootcert=<file> for a private CA), or use sslmode=disable if the network is private.',
    );
  }
  const at = net.isIPv6(name) ? `[${name}]` : name;
  // `place` appears in messages, so it omits the user name and password.
  return { url, place: `${isSocket ? name : `${at}:${port}`}${rest}` };
}

export function parseDatabaseUrl(text: string, env: ProgramIo['env'] = {}) {
  const [, start, hosts = '', rest = '', search = ''] = FORM.exec(text) ?? [];
  if (start === undefined) throw bad('is invalid');
  if (rest.length < 2) throw bad('has no database name');
  const query = new URLSearchParams(search);
  const schema = query.get('schema') ?? DEFAULT_SCHEMA;
  query.delete('schema');
  if (!SCHEMA.test(schema)) throw bad(`has the invalid schema name "${schema}" (allowed characters: a-z, 0-9 and _)`);
  normalizeSslOptions(query, env);
  const servers: readonly DatabaseServer[] = hosts.split(',').map((host) => serverOf(start, host, rest, query));
  return {
    place: `${servers.map(({ place }) => place).join(', ')} (schema ${schema})`,
    /** Each hub has its own schema, so a database can hold several hubs. */
    schema,
    servers,
  };
}

/**
 * Reads the URL from `--engine-url-file` or `$CTX_HUB_ENGINE_URL`. The URL is never passed as an argument, because any
 * local process can see arguments.
 */
export function readDatabaseUrl(file: string | undefined, io: Pick<ProgramIo, 'env' | 'cwd'>): DatabaseUrl | undefined {
  const text = file === undefined ? io.env['CTX_HUB_ENGINE_URL'] : readSmallFile(path.resolve(io.cwd, file));
  return text === undefined || text.trim() === '' ? undefined : parseDatabaseUrl(text.trim(), io.env);
}

export function requireDatabaseUrl(file: string | undefined, io: Pick<ProgramIo, 'env' | 'cwd'>): DatabaseUrl {
  const url = readDatabaseUrl(file, io);
  if (url !== undefined) return url;
  throw new HubError('usage', 'No database URL was provided. Use --engine-url-file <file> or set CTX_HUB_ENGINE_URL.');
}
