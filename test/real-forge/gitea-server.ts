/** A real Gitea on loopback, with the organization `acme`. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import fs from 'node:fs';
import path from 'node:path';
import { freePorts } from '../support/cluster-processes';
import { run, type Running, tempDir, until } from '../support/processes';
import { succeeded } from '../support/projects';
import { CONDA_BIN, runProgram } from './programs';

/** The operator owns the organization. The other users can write to its repositories. */
export type GiteaUser = 'operator' | 'developer' | 'bot';

export interface GiteaPull {
  readonly number: number;
  readonly title: string;
  readonly body: string;
  readonly state: string;
  readonly merged: boolean;
  readonly head: { readonly label: string; readonly sha: string };
}

const NOBODY = { uid: 65_534, gid: 65_534 };
const GITEA_WAIT_MS = 120_000;

/** Turns off everything that contacts another server: the update check, avatars, mirrors, webhooks and OpenID. */
const formatSettings = (dir: string, port: number, isProvider: boolean, sshPort: number | undefined): string => `
RUN_MODE = prod
WORK_PATH = ${dir}
[server]
HTTP_ADDR = 127.0.0.1
HTTP_PORT = ${port}
ROOT_URL = http://127.0.0.1:${port}/
DISABLE_SSH = ${sshPort === undefined}
START_SSH_SERVER = true
SSH_LISTEN_HOST = 127.0.0.1
SSH_PORT = ${sshPort ?? 0}
BUILTIN_SSH_SERVER_USER = git
OFFLINE_MODE = true
[database]
DB_TYPE = sqlite3
SQLITE_JOURNAL_MODE = WAL
SQLITE_TIMEOUT = 60000
[security]
INSTALL_LOCK = true
DISABLE_WEBHOOKS = true
[cron.update_checker]
ENABLED = false
[picture]
DISABLE_GRAVATAR = true
ENABLE_FEDERATED_AVATAR = false
[mirror]
ENABLED = false
[repository]
DISABLE_MIGRATIONS = true
[openid]
ENABLE_OPENID_SIGNIN = false
[actions]
DEFAULT_ACTIONS_URL = self
[oauth2]
ENABLED = ${isProvider}
; An RSA key takes seconds to generate.
JWT_SIGNING_ALGORITHM = ES256
[api]
; Small pages, so that a few pull requests need several requests.
MAX_RESPONSE_ITEMS = 3
[log]
LEVEL = Warn
`;

export class GiteaServer {
  readonly tokens: Record<GiteaUser, string> = { operator: '', developer: '', bot: '' };
  private readonly password = randomBytes(12).toString('hex');

  private constructor(
    readonly url: string,
    /** The port of its SSH server, if it has one. */
    readonly sshPort: number,
    private readonly process: Running,
  ) {}

  /** @param isProvider whether Gitea is also an OpenID provider. The operator then administers its users. */
  static async start({ isProvider = false, hasSsh = false } = {}): Promise<GiteaServer> {
    const dir = tempDir('ctx-gitea');
    const [port = 0, sshPort = 0] = await freePorts(2);
    // Gitea refuses to run as root, and another user may not be able to read the folder where it is installed.
    const owner = process.getuid?.() === 0 ? NOBODY : undefined;
    const program = path.join(dir, 'gitea');
    const settings = path.join(dir, 'app.ini');
    fs.copyFileSync(path.join(CONDA_BIN, 'gitea'), program);
    fs.writeFileSync(settings, formatSettings(dir, port, isProvider, hasSsh ? sshPort : undefined));
    if (owner !== undefined) for (const file of [dir, settings]) fs.chownSync(file, owner.uid, owner.gid);
    const env = { HOME: dir, USER: 'gitea', PATH: '/usr/local/bin:/usr/bin:/bin', GITEA_WORK_DIR: dir };
    const options = { cwd: dir, env, owner };
    const gitea = new GiteaServer(`http://127.0.0.1:${port}`, sshPort, run([program, '-c', settings, 'web'], options));
    const isUp = async (): Promise<boolean> => {
      assert.equal(gitea.process.process.exitCode, null, gitea.log());
      return fetch(`${gitea.url}/api/healthz`).then(
        ({ ok }) => ok,
        () => false,
      );
    };
    await until('Gitea to start', isUp, GITEA_WAIT_MS);

    for (const user of ['operator', 'developer', 'bot'] as const) {
      const account = ['--username', user, '--email', `${user}@example.org`, '--password', gitea.password];
      if (isProvider && user === 'operator') account.push('--admin');
      const command = [program, '-c', settings, 'admin', 'user', 'create', ...account];
      const { stdout } = succeeded(
        await runProgram([...command, '--must-change-password=false', '--access-token'], options),
      );
      gitea.tokens[user] = /\b[\da-f]{40}\b/.exec(stdout)?.[0] ?? assert.fail(stdout);
    }
    await gitea.api('operator', 'POST /orgs', { username: 'acme' });
    const units = ['repo.code', 'repo.issues', 'repo.pulls'];
    const team = { name: 'writers', permission: 'write', includes_all_repositories: true, units };
    const { id } = await gitea.api<{ id: number }>('operator', 'POST /orgs/acme/teams', team);
    for (const user of ['developer', 'bot']) await gitea.api('operator', `PUT /teams/${id}/members/${user}`);
    return gitea;
  }

  log(): string {
    return this.process.stdout() + this.process.stderr();
  }

  async stop(): Promise<void> {
    this.process.process.kill('SIGKILL');
    await this.process.finished;
  }

  /** @param route the method and the path, such as `GET /user` */
  request(user: GiteaUser, route: string, body?: object): Promise<Response> {
    const [method = '', resource = ''] = route.split(' ');
    const headers = { authorization: `token ${this.tokens[user]}`, 'content-type': 'application/json' };
    return fetch(`${this.url}/api/v1${resource}`, { method, headers, body: body ? JSON.stringify(body) : null });
  }

  async api<T = unknown>(user: GiteaUser, route: string, body?: object): Promise<T> {
    const response = await this.request(user, route, body);
    const text = await response.text();
    assert.ok(response.ok, `${route}: ${response.status} ${text}\n${this.log()}`);
    return JSON.parse(text || 'null') as T;
  }

  /** Only a password can manage tokens. */
  private async requestTokens(user: GiteaUser, method: string, name: string, body?: object): Promise<Response> {
    const headers = { authorization: `Basic ${btoa(`${user}:${this.password}`)}`, 'content-type': 'application/json' };
    const url = `${this.url}/api/v1/users/${user}/tokens${name && `/${name}`}`;
    const response = await fetch(url, { method, headers, body: body ? JSON.stringify(body) : null });
    assert.ok(response.ok, `${method} ${url}: ${response.status}`);
    return response;
  }

  async createToken(user: GiteaUser, name: string, scopes: readonly string[]): Promise<string> {
    return ((await (await this.requestTokens(user, 'POST', '', { name, scopes })).json()) as { sha1: string }).sha1;
  }

  async deleteToken(user: GiteaUser, name: string): Promise<void> {
    await this.requestTokens(user, 'DELETE', name);
  }

  /** Returns a Git URL that includes the user's token. */
  getGitUrl(user: GiteaUser, name: string): string {
    return `${this.url.replace('//', `//${user}:${this.tokens[user]}@`)}/acme/${name}.git`;
  }

  async createRepository(name: string, isPrivate = true): Promise<void> {
    await this.api('operator', 'POST /orgs/acme/repos', { name, private: isPrivate, default_branch: 'main' });
  }

  /** Opens a pull request as the developer. Gitea learns of a pushed branch in the background, so this retries. */
  openPull(name: string, head: string, fields: object = {}): Promise<GiteaPull> {
    const pull = { head, base: 'main', title: `Work on ${head}`, body: 'Written by a developer', ...fields };
    const open = async (): Promise<GiteaPull | false> => {
      const response = await this.request('developer', `POST /repos/acme/${name}/pulls`, pull);
      if (response.status === 404) return false;
      assert.equal(response.status, 201, await response.clone().text());
      return (await response.json()) as GiteaPull;
    };
    return until(`the branch ${head} in ${name}`, open, GITEA_WAIT_MS);
  }

  readPull(name: string, number: number): Promise<GiteaPull> {
    return this.api('developer', `GET /repos/acme/${name}/pulls/${number}`);
  }

  async readComments(name: string, number: number): Promise<string[]> {
    const comments = await this.api<{ body: string }[]>(
      'developer',
      `GET /repos/acme/${name}/issues/${number}/comments`,
    );
    return comments.map(({ body }) => body);
  }

  async readFile(name: string, file: string): Promise<string> {
    return (await this.request('developer', `GET /repos/acme/${name}/raw/${file}?ref=main`)).text();
  }

  /** Merges as the developer, as soon as Gitea allows it. */
  async merge(name: string, number: number): Promise<void> {
    const route = `POST /repos/acme/${name}/pulls/${number}/merge`;
    const isMerged = async (): Promise<boolean> => (await this.request('developer', route, { Do: 'squash' })).ok;
    await until(`${name}#${number} to be mergeable`, isMerged, GITEA_WAIT_MS);
  }

  /** Makes the `check` job a required check on the default branch. */
  async requireCheck(name: string): Promise<void> {
    const rule = {
      enable_push: true,
      enable_status_check: true,
      status_check_contexts: ['ctx / check (pull_request)'],
    };
    await this.api('operator', `POST /repos/acme/${name}/branch_protections`, { rule_name: 'main', ...rule });
  }
}
