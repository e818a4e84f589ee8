/** Validates the `ctx hub start` flags and builds the hub configuration. */

import fs from 'node:fs';
import net from 'node:net';
import path from 'node:path';
import type { Option } from 'commander';
import { HubError } from '../../core/base/errors';
import { DEFAULT_PORT } from '../../core/base/limits';
import type { ProgramIo } from '../../core/base/program-io';
import { ctxHome } from '../../core/machine/files/platform';
import { readSmallFile } from '../../core/machine/files/regular-file';
import { flagToEnvName, isProtection } from '../../core/machine/local-hub/saved-start';
import { parseHubAddress } from '../../core/model/protocol/hub-address';
import { type ClusterFlags, parseClusterConfig, parseMaxAuthAge, parseNodeAddress } from './cluster-config';
import { requireDatabaseUrl } from './database-url';
import { DEFAULT_SERVER_LIMITS, type ServerLimits } from './limits';
import { parseSsoConfig, type SsoFlags } from './sso-config';

type NumberFlag = 'port' | 'maxSessions' | 'maxSessionsPerToken' | 'publishBurst' | 'publishRate' | 'publishPerDay';
type FileFlag = 'semanticModel' | 'tlsCert' | 'tlsKey' | 'dataDir' | 'secrets' | 'metricsTokenFile' | 'engineUrlFile';

/** The flags as parsed by commander. Omitted flags are absent. */
export type StartFlags = ClusterFlags &
  SsoFlags &
  Readonly<
    Partial<
      Record<NumberFlag | FileFlag | 'host' | 'audit' | 'engine' | 'publicAddress', string> &
        Record<'behindProxy' | 'allowOrigin', readonly string[]> &
        // Commander sets `rateLimit` to false for `--no-rate-limit`.
        Record<'rateLimit' | 'approveRegistrations' | 'daemon' | 'newKey' | 'semanticSearch', boolean>
    >
  >;

type ProcessContext = Pick<ProgramIo, 'env' | 'cwd'>;

const toFlag = (name: string): string => `--${name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;

function parseIntegerFlag(flags: StartFlags, name: NumberFlag, fallback: number, min = 1, max = 1_000_000): number {
  const text = flags[name];
  if (text === undefined) return fallback;

  const value = /^\d{1,9}$/.test(text) ? Number(text) : NaN;
  if (value >= min && value <= max) return value;
  throw new HubError('usage', `${toFlag(name)} must be an integer from ${min} to ${max}, not "${text}".`);
}

const MIB = 1024 * 1024;

function parseLimits(flags: StartFlags): ServerLimits {
  const { maxSessions, maxSessionsPerToken, publishBurst, publishPerSecond, publishBytesPerDay } =
    DEFAULT_SERVER_LIMITS;
  const burst = parseIntegerFlag(flags, 'publishBurst', publishBurst);
  return {
    maxSessions: parseIntegerFlag(flags, 'maxSessions', maxSessions),
    maxSessionsPerToken: parseIntegerFlag(flags, 'maxSessionsPerToken', maxSessionsPerToken),
    publishBurst: flags.rateLimit === false ? 0 : burst,
    publishPerSecond: parseIntegerFlag(flags, 'publishRate', publishPerSecond),
    publishBytesPerDay: MIB * parseIntegerFlag(flags, 'publishPerDay', publishBytesPerDay / MIB),
  };
}

function parseOrigin(text: string): string {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url !== undefined && url.origin !== 'null' && url.origin === text) return text;
  throw new HubError('usage', `--allow-origin must be a web origin such as https://app.example.org, not "${text}".`);
}

function parseProxyRanges(ranges: readonly string[]): net.BlockList {
  const proxies = new net.BlockList();
  for (const range of ranges) {
    const [address = '', bits, ...extraParts] = range.split('/');
    const family = net.isIP(address);
    const maxPrefixLength = family === 4 ? 32 : 128;
    const prefixLength = Number(bits ?? maxPrefixLength);
    const hasValidPrefix = /^\d{0,3}$/.test(bits ?? '') && prefixLength <= maxPrefixLength;
    if (family === 0 || extraParts.length > 0 || !hasValidPrefix) {
      throw new HubError(
        'usage',
        `--behind-proxy must be an IP address or a range such as 10.0.0.0/8, not "${range}".`,
      );
    }
    proxies.addSubnet(address, prefixLength, family === 4 ? 'ipv4' : 'ipv6');
  }
  return proxies;
}

/** Returns the data directory specified by the flag, or the user's default data directory. Symlinks are resolved. */
export function resolveDataDir(flag: string | undefined, io: ProcessContext): string {
  // An empty value usually comes from an unset shell variable, so don't treat it as the current directory.
  if (flag === '') throw new HubError('usage', '--data-dir must not be empty.');
  const dataDir = flag === undefined ? ctxHome(io.env, 'hub-data') : path.resolve(io.cwd, flag);
  try {
    return fs.realpathSync(dataDir);
  } catch {
    return dataDir; // The directory is missing or unreadable. Opening it later reports the error.
  }
}

const MIN_TOKEN_LENGTH = 32;

function readMetricsToken(file: string): string {
  const token = readSmallFile(file).trim();
  if (token.length >= MIN_TOKEN_LENGTH && !/\s/.test(token)) return token;
  const problem = `${file} must contain a token of at least ${MIN_TOKEN_LENGTH} characters without spaces`;
  throw new HubError('config', `${problem}. Generate one with: openssl rand -hex 32`);
}

function shouldAuditToStdout({ audit, daemon }: StartFlags): boolean {
  if (audit === undefined) return false;
  if (audit !== 'stdout') throw new HubError('usage', `--audit must be stdout, not "${audit}".`);
  if (daemon !== true) return true;
  throw new HubError('usage', 'A background hub has no standard output. Remove --daemon or --audit.');
}

function parseDatabaseConfig(
  { engine, engineUrlFile, maxAuthAge, peers, clusterSecretFile }: StartFlags,
  io: ProcessContext,
) {
  if (engine === undefined) {
    if (engineUrlFile === undefined) return undefined;
    throw new HubError('usage', '--engine-url-file requires --engine postgres.');
  }
  if (engine !== 'postgres') throw new HubError('usage', `--engine must be postgres, not "${engine}".`);
  // Like an isolated cluster node, a hub that can't reach its database may have missed a revocation.
  const database = { url: requireDatabaseUrl(engineUrlFile, io), maxAuthAgeMs: parseMaxAuthAge(maxAuthAge) };
  if (peers === undefined && clusterSecretFile === undefined) return database;
  const message = "Hubs that share a database don't form a cluster. Remove --peers and --cluster-secret-file.";
  throw new HubError('usage', message);
}

/** Returns where the model comes from, or undefined if semantic search is off. */
function parseModelSource({ semanticSearch, semanticModel }: StartFlags, dataDir: string, { cwd }: ProcessContext) {
  if (semanticSearch === undefined && semanticModel !== undefined)
    throw new HubError('usage', '--semantic-model requires --semantic-search.');
  if (semanticSearch !== true) return undefined;
  if (semanticModel === '') throw new HubError('usage', '--semantic-model must not be empty.');
  if (semanticModel !== undefined) return { folder: path.resolve(cwd, semanticModel), canDownload: false };
  return { folder: path.join(dataDir, 'model'), canDownload: true };
}

export type HubConfig = Readonly<ReturnType<typeof parseHubConfig>>;

export function parseHubConfig(flags: StartFlags, io: ProcessContext) {
  const { host = '127.0.0.1', tlsCert, tlsKey, advertise } = flags;
  const resolvePath = (file: string): string => path.resolve(io.cwd, file);
  if (host === '') throw new HubError('usage', '--host must not be empty.');
  const database = parseDatabaseConfig(flags, io);
  const dataDir = resolveDataDir(flags.dataDir, io);

  const certificate =
    tlsCert === undefined || tlsKey === undefined
      ? undefined
      : { certFile: resolvePath(tlsCert), keyFile: resolvePath(tlsKey) };
  if (certificate === undefined && (tlsCert !== undefined || tlsKey !== undefined)) {
    throw new HubError('usage', '--tls-cert and --tls-key must be used together.');
  }

  return {
    dataDir,
    /** The directory that contains `hub.key` and `admin.token`. Hubs that share a database also share these files. */
    secretsDir: flags.secrets === undefined ? dataDir : resolvePath(flags.secrets),
    host,
    port: parseIntegerFlag(flags, 'port', DEFAULT_PORT, 0, 65_535),
    /**
     * The operator's certificate, which is served to browsers. Clients use the hub key to authenticate the hub instead.
     */
    certificate,
    behindProxy: flags.behindProxy !== undefined,
    guard: {
      proxies: parseProxyRanges(flags.behindProxy ?? []),
      origins: new Set((flags.allowOrigin ?? []).map(parseOrigin)),
    },
    limits: parseLimits(flags),
    /** Whether newly registered clients need operator approval before they can read. */
    approveRegistrations: flags.approveRegistrations ?? false,
    /** The flags in use that protect the hub, without their values. */
    protections: Object.entries(flags)
      .filter(([, value]) => value !== false && String(value) !== '')
      .map(([name]) => toFlag(name))
      .filter(isProtection),
    auditToStdout: shouldAuditToStdout(flags),
    /** A token that grants access to the metrics only. */
    metricsToken:
      flags.metricsTokenFile === undefined ? undefined : readMetricsToken(resolvePath(flags.metricsTokenFile)),
    /** Whether to start with a new hub key even though clients have pinned the old key. */
    newKey: flags.newKey ?? false,
    /**
     * The address that clients use to find this hub, even after the hub moves. If several hubs share a database, each
     * has its own address.
     */
    advertise: advertise === undefined ? undefined : parseNodeAddress(advertise),
    /** The addresses to give to clients, if they differ from the advertised ones, as behind a load balancer. */
    publicAddresses: flags.publicAddress?.split(',').map((address) => parseHubAddress(address).text),
    model: parseModelSource(flags, dataDir, io),
    sso: parseSsoConfig(flags, io.cwd),
    cluster: database === undefined ? parseClusterConfig(flags, io.cwd) : undefined,
    database,
  };
}

// Every flag can also be set by an environment variable, such as `$CTX_HUB_DATA_DIR`. Flags take precedence.

const TRUE_VALUES: ReadonlySet<string> = new Set(['1', 'true', 'yes', 'on']);
const FALSE_VALUES: ReadonlySet<string> = new Set(['0', 'false', 'no', 'off', '']);
/** Matches the URL that Kubernetes injects as `CTX_HUB_PORT` when the namespace has a service named ctx-hub. */
const SERVICE_LINK = /^(?:tcp|udp):\/\//;

/**
 * Reads a flag from its environment variable.
 * @returns the value in commander's format, or undefined if unset
 * @throws HubError `usage`
 */
export function readFlagFromEnv(flag: Option, env: ProgramIo['env']): unknown {
  const name = flagToEnvName(flag.long ?? '--');
  const text = env[name];
  if (text === undefined || SERVICE_LINK.test(text)) return undefined;
  if (flag.required) {
    const { parseArg } = flag;
    if (parseArg === undefined) return text;
    return text.split(',').reduce<unknown>((previousValue, item) => parseArg(item.trim(), previousValue), undefined);
  }
  const value = text.trim().toLowerCase();
  if (TRUE_VALUES.has(value)) return !flag.negate;
  if (FALSE_VALUES.has(value)) return undefined;
  throw new HubError('usage', `${name} must be 1 or 0, not "${text}".`);
}
