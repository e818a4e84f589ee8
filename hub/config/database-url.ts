/** Checks the URL of a hub's database. The URL contains a password, so it never appears in a message. */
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
/** Scheme and user, hosts, path, query. A path with an @ is the rest of a password that contains a slash. */
const FORM = /^(postgres(?:ql)?:\/\/(?:[^@/?#]*@)?)([^@/?#]*)(\/[^@?#]*)?(\?[^#]*)?$/;
/** Away from this machine. */
const SAFE_MODES: ReadonlySet<string> = new Set(['verify-full', 'verify-ca', 'disable']);
const SCHEMA = /^[a-z_][a-z0-9_]{0,62}$/;

const bad = (why: string): HubError =>
  new HubError('config', `The URL of the database ${why}. It looks like ${EXAMPLE} (write a / in the password as %2F)`);

/** Where systems keep the authorities that they trust: Debian, Red Hat, Alpine and macOS. */
const SYSTEM_AUTHORITIES = [
  '/etc/ssl/certs/ca-certificates.crt',
  '/etc/pki/tls/certs/ca-bundle.crt',
  '/etc/ssl/cert.pem',
];

/** Says to the client library what `sslmode` and `sslrootcert` mean to PostgreSQL's own programs. */
function asLibraryReads(query: URLSearchParams, env: ProgramIo['env']): void {
  const [mode, root] = [query.get('sslmode'), query.get('sslrootcert')];
  if (root === 'system') {
    if (mode !== 'verify-full') throw bad('needs sslmode=verify-full with sslrootcert=system');
    const found = [env['SSL_CERT_FILE'], ...SYSTEM_AUTHORITIES].find(
      (file) => file !== undefined && fs.existsSync(file),
    );
    if (found === undefined) throw bad('says sslrootcert=system, but this machine has no such file: name one instead');
    query.set('sslrootcert', found);
  }
  if (mode !== 'verify-ca') return;
  if (root === null) throw bad('needs sslrootcert=<file> with sslmode=verify-ca');
  query.set('uselibpqcompat', 'true');
}

function serverOf(start: string, host: string, rest: string, query: URLSearchParams) {
  const url = `${start}${host}${rest}?${query.toString()}`;
  const parsed = URL.canParse(url) ? new URL(url) : undefined;
  // The message does not repeat it: in a URL without a host, this is the user and the password.
  if (parsed === undefined) throw bad('names a host that cannot be one');
  const name = query.get('host') ?? decodeURIComponent(parsed.hostname).replace(/^\[(.*)\]$/, '$1');
  const isSocket = name === '' || name.startsWith('/');
  const port = query.get('port') ?? (parsed.port === '' ? DEFAULT_PORT : parsed.port);
  const mode = query.get('sslmode') ?? '';
  if (!isSocket && !isLoopbackHost(name) && !SAFE_MODES.has(mode)) {
    throw new HubError(
      'config',
      `Refusing the database at ${name}: passwords and entries would cross the network to an unproven server. Add sslmode=verify-full to its URL ` +
        '(and sslrootcert=<file> for an authority of your own); or sslmode=disable if the network itself is private.',
    );
  }
  const at = net.isIPv6(name) ? `[${name}]` : name;
  // The place is for messages, without user and password.
  return { url, place: `${isSocket ? name : `${at}:${port}`}${rest}` };
}

export function parseDatabaseUrl(text: string, env: ProgramIo['env'] = {}) {
  const [, start, hosts = '', rest = '', search = ''] = FORM.exec(text) ?? [];
  if (start === undefined) throw bad('was not understood');
  if (rest.length < 2) throw bad('names no database');
  const query = new URLSearchParams(search);
  const schema = query.get('schema') ?? DEFAULT_SCHEMA;
  query.delete('schema');
  if (!SCHEMA.test(schema)) throw bad(`names the schema "${schema}", which must be of a-z, 0-9 and _`);
  asLibraryReads(query, env);
  const servers: readonly DatabaseServer[] = hosts.split(',').map((host) => serverOf(start, host, rest, query));
  return {
    place: `${servers.map(({ place }) => place).join(', ')} (schema ${schema})`,
    /** Each hub has its own schema, so a database can hold several hubs. */
    schema,
    servers,
  };
}

/** From `--engine-url-file` or `$CTX_HUB_ENGINE_URL`. Every process of the machine can see arguments. */
export function readDatabaseUrl(file: string | undefined, io: Pick<ProgramIo, 'env' | 'cwd'>): DatabaseUrl | undefined {
  const text = file === undefined ? io.env['CTX_HUB_ENGINE_URL'] : readSmallFile(path.resolve(io.cwd, file));
  return text === undefined || text.trim() === '' ? undefined : parseDatabaseUrl(text.trim(), io.env);
}

export function requireDatabaseUrl(file: string | undefined, io: Pick<ProgramIo, 'env' | 'cwd'>): DatabaseUrl {
  const url = readDatabaseUrl(file, io);
  if (url !== undefined) return url;
  throw new HubError('usage', 'Say where the database is: --engine-url-file <file>, or set CTX_HUB_ENGINE_URL.');
}
