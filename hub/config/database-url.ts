/** Parses and validates the database URL. The URL contains a password, so it must never appear in a message. */

import fs from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import { HubError } from '../../core/base/errors';
import type { ProgramIo } from '../../core/base/program-io';
import { readSmallFile } from '../../core/machine/files/regular-file';
import { isLoopbackHost } from '../../core/model/protocol/hub-address';

export type DatabaseUrl = Readonly<ReturnType<typeof parseDatabaseUrl>>;

export interface DatabaseServer extends Readonly<ReturnType<typeof parseServer>> {
  /** The start of each connection's application name. */
  readonly application: string;
  /** Whether `sslmode` asks to connect without TLS if the server has none. */
  readonly expectsFallback: boolean;
}

const DEFAULT_SCHEMA = 'ctx_hub';
const DEFAULT_PORT = '5432';
const EXAMPLE_URL = 'postgres://user:password@db.example.org/ctx?sslmode=verify-full';
/**
 * Captures four parts of the URL: the scheme and user, the hosts, the path, and the query. An @ in the path indicates
 * an unescaped slash in the password.
 */
const URL_PATTERN = /^(postgres(?:ql)?:\/\/(?:[^@/?#]*@)?)([^@/?#]*)(\/[^@?#]*)?(\?[^#]*)?$/;
/** The `sslmode` values allowed for remote servers. */
const SAFE_MODES: ReadonlySet<string> = new Set(['verify-full', 'verify-ca', 'disable']);
/** With these values, libpq falls back to plain text, but the client library requires TLS. */
const FALLBACK_MODES: ReadonlySet<string> = new Set(['prefer', 'allow']);
const DEFAULT_APPLICATION = 'ctx-hub';
/** PostgreSQL cuts an application name at 63 bytes, and each connection adds up to 31 of its own. */
const MAX_APPLICATION_LENGTH = 32;
const SCHEMA_PATTERN = /^[a-z_][a-z0-9_]{0,62}$/;

const createUrlError = (problem: string): HubError =>
  new HubError(
    'config',
    `The database URL ${problem}. Use the form ${EXAMPLE_URL} (encode a / in the password as %2F)`,
  );

/** System CA bundle locations on Debian, Red Hat, Alpine and macOS. */
const SYSTEM_CA_BUNDLES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/cert.pem',
];

/** Rewrites `sslmode` and `sslrootcert` so that the client library interprets them the way libpq does. */
function normalizeSslOptions(query: URLSearchParams, env: ProgramIo['env']): void {
  // The files are read for every connection, and a background hub leaves its working directory.
  for (const name of ['sslrootcert', 'sslcert', 'sslkey']) {
    const file = query.get(name) ?? '';
    if (file !== '' && file !== 'system') query.set(name, path.resolve(file));
  }

  const mode = query.get('sslmode');
  const rootCert = query.get('sslrootcert');
  if (rootCert === 'system') {
    if (mode !== 'verify-full') throw createUrlError('needs sslmode=verify-full with sslrootcert=system');
    const caBundle = [env['SSL_CERT_FILE'], ...SYSTEM_CA_BUNDLES].find(
      (file) => file !== undefined && fs.existsSync(file),
    );
    if (caBundle === undefined)
      throw createUrlError('sets sslrootcert=system, but no system CA bundle was found: specify a CA file instead');
    query.set('sslrootcert', caBundle);
  }

  if (mode !== 'verify-ca') return;
  if (rootCert === null) throw createUrlError('needs sslrootcert=<file> with sslmode=verify-ca');
  query.set('uselibpqcompat', 'true');
}

function parseServer(schemeAndUser: string, host: string, databasePath: string, query: URLSearchParams) {
  const url = `${schemeAndUser}${host}${databasePath}?${query.toString()}`;
  const parsedUrl = URL.canParse(url) ? new URL(url) : undefined;
  // Don't include the invalid host in the error. If the URL has no host, the text in its place is the user name and
  // password.
  if (parsedUrl === undefined) throw createUrlError('has an invalid host');

  const hostName = query.get('host') ?? decodeURIComponent(parsedUrl.hostname).replace(/^\[(.*)\]$/, '$1');
  const isSocket = hostName === '' || hostName.startsWith('/');
  const port = query.get('port') ?? (parsedUrl.port === '' ? DEFAULT_PORT : parsedUrl.port);
  const mode = query.get('sslmode') ?? '';
  if (!isSocket && !isLoopbackHost(hostName) && !SAFE_MODES.has(mode)) {
    throw new HubError(
      'config',
      `Refusing to connect to the database at ${hostName}: passwords and entries would be sent to an unverified server. Add sslmode=verify-full to the URL ` +
        '(and sslrootcert=<file> for a private CA), or use sslmode=disable if the network is private.',
    );
  }

  const urlHost = net.isIPv6(hostName) ? `[${hostName}]` : hostName;
  // `location` appears in messages, so it omits the user name and password.
  return { url, location: `${isSocket ? hostName : `${urlHost}:${port}`}${databasePath}` };
}

/** Returns a name that PostgreSQL stores unchanged. It rewrites anything but printable ASCII. */
function toApplicationName(name: string): string {
  return name === '' ? DEFAULT_APPLICATION : name.replaceAll(/[^ -~]/g, '?').slice(0, MAX_APPLICATION_LENGTH);
}

export function parseDatabaseUrl(text: string, env: ProgramIo['env'] = {}) {
  const [, schemeAndUser, hosts = '', databasePath = '', search = ''] = URL_PATTERN.exec(text) ?? [];
  if (schemeAndUser === undefined) throw createUrlError('is invalid');
  if (databasePath.length < 2) throw createUrlError('has no database name');

  const query = new URLSearchParams(search);
  const schema = query.get('schema') ?? DEFAULT_SCHEMA;
  query.delete('schema');
  if (!SCHEMA_PATTERN.test(schema))
    throw createUrlError(`has the invalid schema name "${schema}" (allowed characters: a-z, 0-9 and _)`);

  // The client library would let this name replace those by which the hub finds its stale connections.
  const application = toApplicationName(query.get('application_name') ?? '');
  query.delete('application_name');

  normalizeSslOptions(query, env);
  const expectsFallback = FALLBACK_MODES.has(query.get('sslmode') ?? env['PGSSLMODE'] ?? '');
  const servers: readonly DatabaseServer[] = hosts
    .split(',')
    .map((host) => ({ ...parseServer(schemeAndUser, host, databasePath, query), application, expectsFallback }));
  return {
    location: `${servers.map(({ location }) => location).join(', ')} (schema ${schema})`,
    /** Each hub has its own schema, so a database can contain several hubs. */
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
