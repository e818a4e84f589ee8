/** A local stand-in for GitHub or GitLab: Git over HTTP, access tokens, pull requests and comments. */

import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { gunzipSync } from 'node:zlib';
import { makeAuthority, makePair } from '../certificates';
import { git } from '../git';
import { tempDir } from '../processes';
import type { Claims, TestIssuer } from '../sign-in/issuer';

export interface FakeToken {
  readonly user: string;
  /** The private repositories that the token can read. */
  readonly repositories: readonly string[];
  readonly canPush: boolean;
  /** Whether the token can write comments and pull requests. */
  readonly canPost: boolean;
  /** A token that the CI system creates for one job. */
  readonly isJobToken?: boolean;
}

interface FakeComment {
  readonly id: number;
  readonly user: string;
  body: string;
}

export interface FakePull {
  readonly number: number;
  readonly branch: string;
  readonly base: string;
  readonly isFork: boolean;
  readonly comments: FakeComment[];
  title: string;
  body: string;
  state: 'open' | 'closed' | 'merged';
  hasAutoMerge: boolean;
  /** The head commit at the time of the merge. */
  mergedCommit?: string;
}

/** The ID of the organization or group that owns every repository. */
export const OWNER_ID = 65;

export class FakeRepository {
  readonly pulls: FakePull[] = [];
  isPublic = false;
  /** Whether the default branch is protected. */
  isProtected = true;
  hasRequiredChecks = true;
  /** GitHub's setting "Allow GitHub Actions to create and approve pull requests". */
  jobsMayOpenPulls = true;

  constructor(
    readonly name: string,
    readonly dir: string,
    readonly id: number,
  ) {}

  git(...args: readonly string[]): string {
    const identity = ['-c', 'user.name=host', '-c', 'user.email=host@example.org'];
    return git(this.dir, ...identity, ...args).trim();
  }

  /** Reads the loose ref, which is much cheaper than running Git. */
  readBranch(branch: string): string | undefined {
    const file = path.join(this.dir, 'refs/heads', branch);
    return fs.existsSync(file) ? fs.readFileSync(file, 'utf8').trim() : undefined;
  }

  readHead(pull: FakePull): string {
    return pull.mergedCommit ?? this.readBranch(pull.branch) ?? '0'.repeat(40);
  }

  openPull(fields: Pick<FakePull, 'branch'> & Partial<FakePull>): FakePull {
    const defaults = { base: 'main', title: 'A change', body: '', isFork: false, hasAutoMerge: false };
    const pull: FakePull = { ...defaults, number: this.pulls.length + 1, state: 'open', comments: [], ...fields };
    this.pulls.push(pull);
    return pull;
  }

  createMergeCommit(pull: FakePull, parents = [pull.base, pull.branch]): string {
    const tree = this.git('merge-tree', '--write-tree', pull.base, pull.branch);
    return this.git('commit-tree', tree, ...parents.flatMap((parent) => ['-p', parent]), '-m', pull.title);
  }

  /** Squashes the pull request, and keeps its branch. */
  merge(pull: FakePull): void {
    this.git('update-ref', `refs/heads/${pull.base}`, this.createMergeCommit(pull, [pull.base]));
    Object.assign(pull, { state: 'merged', hasAutoMerge: false, mergedCommit: this.readHead(pull) });
  }
}

export interface ApiRequest {
  /** The method and the path, such as `GET /user`. */
  readonly route: string;
  readonly url: URL;
  readonly token: FakeToken | undefined;
  readonly body: Readonly<Record<string, unknown>>;
}

export type ApiReply = readonly [status: number, body?: unknown, headers?: Record<string, string>];
export type FakeApi = (request: ApiRequest, host: FakeHost) => ApiReply;

/** Returns one page. Both hosts allow at most 100 items per page, and link to the next page in a header. */
export function replyWithPage(items: readonly unknown[], { url }: ApiRequest, defaultSize: number): ApiReply {
  const size = Math.min(100, Number(url.searchParams.get('per_page') ?? defaultSize));
  const page = Number(url.searchParams.get('page') ?? 1);
  const next = new URL(url);
  next.searchParams.set('page', String(page + 1));
  const headers = page * size < items.length ? { link: `<${next.href}>; rel="next"` } : {};
  return [200, items.slice((page - 1) * size, page * size), headers];
}

export class FakeHost {
  readonly repositories = new Map<string, FakeRepository>();
  readonly tokens = new Map<string, FakeToken>();
  /** Every push, and every API request that can change something. */
  readonly writes: string[] = [];
  /** Replies to send instead of handling the next API requests. */
  readonly failures: ApiReply[] = [];
  /** Every ID token that a job received. */
  readonly idTokens: string[] = [];
  /** The claims of each job that may request an ID token, by the token that authorizes its request. */
  readonly idTokenGrants = new Map<string, Claims>();
  readonly dir = tempDir('ctx-host');
  serverUrl = '';
  apiUrl = '';
  /** The variables that Git needs to trust the server. */
  gitEnv: Record<string, string> = {};
  /** The server that Git's requests are redirected to. */
  gitRedirect: string | undefined;
  /** Returns a status to send instead of handling a request from Git. */
  refuseGit: ((body: string) => number | undefined) | undefined;
  private readonly servers: http.Server[] = [];
  private lastId = 0;

  /** @param issuer signs the jobs' ID tokens. Without one, jobs get none. */
  constructor(
    private readonly api: FakeApi,
    readonly issuer?: TestIssuer,
  ) {}

  /** @param tls whether to serve Git over HTTPS, which a remote rule source requires */
  async start(tls: boolean): Promise<this> {
    const handle: http.RequestListener = (request, response) =>
      void request.toArray().then((chunks: Buffer[]) => this.handle(request, Buffer.concat(chunks), response));
    const listen = async (server: http.Server): Promise<string> => {
      this.servers.push(server);
      await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
      return `127.0.0.1:${(server.address() as AddressInfo).port}`;
    };
    this.apiUrl = `http://${await listen(http.createServer(handle))}`;
    this.serverUrl = this.apiUrl;
    if (!tls) return this;
    const authority = await makeAuthority(this.dir, 'ca');
    const { certFile, keyFile } = await makePair(this.dir, 'git', { authority });
    const pair = { cert: fs.readFileSync(certFile), key: fs.readFileSync(keyFile) };
    this.serverUrl = `https://${await listen(https.createServer(pair, handle))}`;
    // Without an empty CA folder, Git would also parse every system certificate for each connection.
    this.gitEnv = { GIT_SSL_CAINFO: authority.file, GIT_SSL_CAPATH: tempDir() };
    return this;
  }

  stop(): void {
    for (const server of this.servers) server.close().closeAllConnections();
  }

  createId(): number {
    return ++this.lastId;
  }

  createToken(token: FakeToken): string {
    const secret = `token-${randomBytes(12).toString('hex')}`;
    this.tokens.set(secret, token);
    return secret;
  }

  async createIdToken(claims: Claims): Promise<string> {
    const token = (await this.issuer?.sign(claims)) ?? '';
    this.idTokens.push(token);
    return token;
  }

  createRepository(name: string): FakeRepository {
    const repository = new FakeRepository(name, path.join(this.dir, `${name}.git`), 100 + this.repositories.size);
    // `readBranch` reads loose refs.
    const env = { ...process.env, GIT_DEFAULT_REF_FORMAT: 'files' };
    git({ dir: this.dir, env }, 'init', '--quiet', '--bare', '--template=', '--initial-branch=main', repository.dir);
    this.repositories.set(name, repository);
    return repository;
  }

  /** Returns the repository, unless the token isn't allowed to know that it exists. */
  findRepository(name: string, token: FakeToken | undefined): FakeRepository | undefined {
    const repository = this.repositories.get(name);
    return repository?.isPublic === true || token?.repositories.includes(name) === true ? repository : undefined;
  }

  private handle(request: http.IncomingMessage, body: Buffer, response: http.ServerResponse): void {
    const url = new URL(request.url ?? '', this.apiUrl);
    const [authorization = '', duplicate] = request.headersDistinct['authorization'] ?? [];
    if (duplicate !== undefined) return void response.writeHead(400).end('Duplicate header: "Authorization"');
    const [scheme, value = ''] = authorization.split(' ');
    if (url.pathname === '/id-token') return void this.serveIdToken(url, value, response);
    const token = this.tokens.get(scheme === 'Basic' ? (atob(value).split(':')[1] ?? '') : value);
    if (url.pathname.includes('.git/')) return this.serveGit(request, url, token, body, response);
    const route = `${request.method ?? ''} ${url.pathname}`;
    const text = body.toString();
    if (request.method !== 'GET' && !text.startsWith('{"query":"query')) this.writes.push(route);
    const fields = JSON.parse(text || '{}') as ApiRequest['body'];
    const [status, reply, headers] = this.failures.shift() ?? this.api({ route, url, token, body: fields }, this);
    response.writeHead(status, { 'content-type': 'application/json', ...headers }).end(JSON.stringify(reply));
  }

  /** The endpoint in GitHub's `ACTIONS_ID_TOKEN_REQUEST_URL`. */
  private async serveIdToken(url: URL, requestToken: string, response: http.ServerResponse): Promise<void> {
    const claims = this.idTokenGrants.get(requestToken);
    if (claims === undefined || !url.searchParams.has('api-version')) return void response.writeHead(401).end();
    const value = await this.createIdToken({ ...claims, aud: url.searchParams.get('audience') });
    response.writeHead(200, { 'content-type': 'application/json' }).end(JSON.stringify({ value }));
  }

  private serveGit(
    { method, headers }: http.IncomingMessage,
    url: URL,
    token: FakeToken | undefined,
    body: Buffer,
    response: http.ServerResponse,
  ): void {
    const refusal = this.refuseGit?.(body.toString());
    if (refusal !== undefined) return void response.writeHead(refusal).end();
    if (this.gitRedirect !== undefined)
      return void response.writeHead(301, { location: this.gitRedirect + url.pathname + url.search }).end();
    const [name = '', action = ''] = url.pathname.slice(1).split('.git/');
    const service = url.searchParams.get('service') ?? action;
    const isPush = service === 'git-receive-pack';
    const repository = this.findRepository(name, token);
    if (token === undefined && (repository === undefined || isPush))
      return void response.writeHead(401, { 'www-authenticate': 'Basic realm="git"' }).end();
    if (repository === undefined) return void response.writeHead(404).end();
    if (isPush && token?.canPush !== true) return void response.writeHead(403).end();
    const isDiscovery = method === 'GET';
    if (isPush && !isDiscovery) this.writes.push(`push ${name}`);
    const protocol = String(headers['git-protocol'] ?? '');
    const args = [service.slice('git-'.length), '--stateless-rpc', ...(isDiscovery ? ['--advertise-refs'] : [])];
    const env = { PATH: process.env['PATH'], GIT_PROTOCOL: protocol };
    const child = spawn('git', ['-c', 'receive.autogc=false', ...args, repository.dir], { env });
    response.setHeader('content-type', `application/x-${service}-${isDiscovery ? 'advertisement' : 'result'}`);
    const line = `# service=${service}\n`;
    if (isDiscovery) response.write(`${(line.length + 4).toString(16).padStart(4, '0')}${line}0000`);
    child.stdin.on('error', () => undefined).end(headers['content-encoding'] === 'gzip' ? gunzipSync(body) : body);
    child.stdout.pipe(response);
  }
}
