/**
 * Opens the data in `test/support/fixtures/recorded`, which released programs wrote. The README there has the layout of
 * an archive, and the steps that made each one.
 */

import { execFileSync } from 'node:child_process';
import fs from 'node:fs';
import path from 'node:path';
import { type HubProcess, startHub } from './hub-process';
import { freePort } from './ports';
import { type Finished, preloading, tempDir, userEnv } from './processes';
import { type CliProject, projectAt, succeeded } from './projects';
import { relocate } from './relocate';
import { runCommand } from './run-command';
import { type Folder, openFolder } from './team';
import { openUpstream, type Upstream } from './upstream';

/** The mirrors' remote. Nothing connects to it, because Git is configured to read `repositories/` instead. */
const REMOTE_URL = 'http://127.0.0.1:10158/acme/';

interface Manifest<Values> {
  /** The folder in which the data was written. */
  readonly folder: string;
  readonly endedAt: string;
  /** The single hub's port, or one for each node. */
  readonly ports: readonly number[];
  /** Tokens, IDs and output that a test needs. */
  readonly values: Values;
}

export class Recording<Values = unknown> {
  /** Makes a process see the time at which the recording ended, because drafts, sessions and news expire. */
  private readonly clockEnv: Record<string, string>;

  private constructor(
    readonly folder: string,
    readonly manifest: Manifest<Values>,
    readonly port: number,
  ) {
    const clockFile = this.path('clock');
    fs.writeFileSync(clockFile, String(Date.parse(manifest.endedAt) - Date.now()));
    this.clockEnv = { ...preloading('faults/clock-jump.cjs'), CTX_TEST_CLOCK: clockFile };
  }

  /** Unpacks an archive into a new folder, and points its users to a free port. */
  static async unpack<Values = unknown>(name: string): Promise<Recording<Values>> {
    const folder = tempDir('ctx-recorded');
    const archive = fs.readFileSync(path.resolve(`test/support/fixtures/recorded/${name}.tar.gz`));
    execFileSync('tar', ['-xz', '--no-same-owner'], { cwd: folder, input: archive });
    const manifest = JSON.parse(fs.readFileSync(path.join(folder, 'recording.json'), 'utf8')) as Manifest<Values>;

    const recording = new Recording(folder, manifest, await freePort());
    const addresses = { from: `127.0.0.1:${manifest.ports[0]}`, to: `127.0.0.1:${recording.port}` };
    relocate(manifest.folder, folder, addresses);
    recording.redirectRemote(folder);
    return recording;
  }

  get values(): Values {
    return this.manifest.values;
  }

  get dataDir(): string {
    return this.path('hub');
  }

  path(name: string): string {
    return path.join(this.folder, name);
  }

  /** Makes the hub with this home folder find the mirrored repositories. */
  redirectRemote(home: string): void {
    const config = `[url ${JSON.stringify(`${this.path('repositories')}/`)}]\n\tinsteadOf = ${REMOTE_URL}\n`;
    fs.writeFileSync(path.join(home, '.gitconfig'), config);
  }

  startHub(...args: readonly string[]): Promise<HubProcess> {
    return startHub({ dataDir: this.dataDir, args: ['--port', String(this.port), ...args], env: this.clockEnv });
  }

  /** Runs `ctx hub …`, which may fail. */
  runHubCommand(...args: readonly string[]): Promise<Finished> {
    const env = userEnv(this.folder, this.clockEnv);
    return runCommand(['hub', ...args, '--data-dir', this.dataDir], { cwd: this.folder, env });
  }

  /**
   * Runs `ctx hub …`, which must succeed.
   * @returns all that it printed
   */
  async operate(...args: readonly string[]): Promise<string> {
    const { stdout, stderr } = succeeded(await this.runHubCommand(...args));
    return stderr + stdout;
  }

  getRemoteUrl(name: string): string {
    return REMOTE_URL + name;
  }

  openUpstream(name: string): Upstream {
    return openUpstream(this.path(`repositories/${name}`));
  }

  /** Opens a user's folder, and creates it if the recording has none. */
  openFolder(user: string, name: string): Folder {
    const home = this.path(`users/${user}`);
    return openFolder(path.join(home, name), userEnv(home, this.clockEnv));
  }

  /** Like {@link openFolder}, for the helpers that take a project. */
  openProject(user: string, name: string): CliProject {
    const home = this.path(`users/${user}`);
    const project = projectAt(path.join(home, name), home);
    Object.assign(project.env, this.openFolder(user, name).env);
    return project;
  }

  /** Joins the running hub as a new user, and returns a folder that isn't a project. */
  async join(user: string): Promise<Folder> {
    const invitation = await this.runHubCommand('invite', user, '--address', `127.0.0.1:${this.port}`, '--json');
    const { line } = JSON.parse(succeeded(invitation).stdout) as { line: string };
    const folder = this.openFolder(user, 'elsewhere');
    await folder.print('join', line);
    return folder;
  }
}
