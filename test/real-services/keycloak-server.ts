/** A real Keycloak on loopback, with a certificate from a private authority and the realm `acme`. */

import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import type { IncomingMessage } from 'node:http';
import https from 'node:https';
import path from 'node:path';
import { text as readText } from 'node:stream/consumers';
import type { Page } from 'playwright-core';
import { type Authority, makeAuthority, makePair } from '../support/certificates';
import { freePorts } from '../support/cluster-processes';
import { run, type Running, tempDir, until } from '../support/processes';
import { KEYCLOAK_HOME } from './programs';

const START_DEADLINE_MS = 600_000;
const FORM = { 'content-type': 'application/x-www-form-urlencoded' };

export class KeycloakServer {
  private constructor(
    private readonly url: string,
    readonly authority: Authority,
    private readonly password: string,
    private readonly running: Running,
  ) {}

  static async start(): Promise<KeycloakServer> {
    const folder = tempDir('ctx-keycloak');
    const authority = await makeAuthority(folder, 'company', 'rsa');
    const { certFile, keyFile } = await makePair(folder, 'keycloak', { authority });
    const [port, httpPort] = await freePorts(2);
    const password = randomBytes(16).toString('hex');
    const flags = [
      ...['--cache=local', '--http-host=127.0.0.1', `--http-port=${httpPort}`, `--https-port=${port}`],
      ...['--db=dev-mem', `--https-certificate-file=${certFile}`, `--https-certificate-key-file=${keyFile}`],
    ];
    const admin = { KC_BOOTSTRAP_ADMIN_USERNAME: 'admin', KC_BOOTSTRAP_ADMIN_PASSWORD: password };
    const env = { PATH: process.env['PATH'], HOME: folder, JAVA_OPTS_KC_HEAP: '-Xmx1g', ...admin };
    const running = run([path.join(KEYCLOAK_HOME, 'bin/kc.sh'), 'start-dev', ...flags], { cwd: folder, env });
    const server = new KeycloakServer(`https://127.0.0.1:${port}`, authority, password, running);
    await running.says(/Listening on: /, START_DEADLINE_MS);
    await until('Keycloak responds', async () => (await server.send('GET', '/realms/master')).status === 200, 60_000);
    return server;
  }

  get issuer(): string {
    return `${this.url}/realms/acme`;
  }

  async stop(): Promise<void> {
    this.running.process.kill();
    await this.running.finished;
  }

  /**
   * Sends a request to the admin API.
   * @param route the part after `/admin/realms`
   */
  async api<T>(method: string, route: string, body?: object): Promise<T> {
    const credentials = `grant_type=password&client_id=admin-cli&username=admin&password=${this.password}`;
    const tokens = await this.send('POST', '/realms/master/protocol/openid-connect/token', FORM, credentials);
    const { access_token } = JSON.parse(tokens.text) as { access_token: string };
    const headers = { authorization: `Bearer ${access_token}`, 'content-type': 'application/json' };
    const { status, text } = await this.send(method, `/admin/realms${route}`, headers, JSON.stringify(body));
    assert.ok(status < 300, `${method} ${route}: ${status} ${text}`);
    return (text === '' ? undefined : JSON.parse(text)) as T;
  }

  /** @returns the user's route in the admin API */
  async addUser(username: string, groups: readonly string[]): Promise<string> {
    const profile = { firstName: username, lastName: 'Test', email: `${username}@example.org`, emailVerified: true };
    const credentials = [{ type: 'password', value: this.password }];
    await this.api('POST', '/acme/users', { username, enabled: true, groups, credentials, ...profile });
    const [user] = await this.api<{ id: string }[]>('GET', `/acme/users?exact=true&username=${username}`);
    return `/acme/users/${user?.id}`;
  }

  /**
   * Plays a browser that submits the login form.
   * @returns the loopback address that it ends at, without loading it
   */
  async logIn(signInUrl: string, username: string): Promise<string> {
    const page = await this.send('GET', signInUrl);
    const [, action = ''] = /<form [^>]*action="([^"]+)"/.exec(page.text) ?? assert.fail(page.text);
    const cookie = (page.headers['set-cookie'] ?? []).map((line) => line.split(';')[0]).join('; ');
    const form = `username=${username}&password=${this.password}`;
    const { headers, text } = await this.send('POST', action.replaceAll('&amp;', '&'), { ...FORM, cookie }, form);
    return headers.location ?? assert.fail(text);
  }

  /** Submits the login form in a real browser. */
  async submitForm(page: Page, username: string): Promise<void> {
    await page.locator('#username').fill(username);
    await page.locator('#password').fill(this.password);
    await page.getByRole('button', { name: 'Sign In' }).click();
  }

  private async send(method: string, target: string, headers: Record<string, string> = {}, body = '') {
    const length = { 'content-length': Buffer.byteLength(body) };
    const options = { method, headers: { ...headers, ...length }, ca: this.authority.pem, agent: false };
    const request = https.request(new URL(target, this.url), options).end(body);
    const [response] = (await once(request, 'response')) as [IncomingMessage];
    return { status: response.statusCode ?? 0, headers: response.headers, text: await readText(response) };
  }
}
