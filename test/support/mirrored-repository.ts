/** A repository with a bare remote that a hub can mirror, and clones of it for the hub's users. */

import fs from 'node:fs';
import path from 'node:path';
import { commit, git } from './git';
import { hubCommand } from './hub-log';
import type { HubProcess } from './hub-process';
import { type Finished, tempDir, userEnv } from './processes';
import { succeeded } from './projects';
import { type Folder, openFolder } from './team';

type Hub = Pick<HubProcess, 'dataDir'>;

export function replaceText({ cwd }: Folder, file: string, from: string, to: string): void {
  const text = fs.readFileSync(path.join(cwd, file), 'utf8');
  if (!text.includes(from)) throw new Error(`${file} lacks "${from}"`);
  fs.writeFileSync(path.join(cwd, file), text.replace(from, to));
}

export class MirroredRepository {
  readonly remote: string;
  /** A clone that isn't connected to the hub. */
  readonly maintainer: Folder;

  private constructor(readonly name: string) {
    const home = tempDir('ctx-remote');
    this.remote = path.join(home, `${name}.git`);
    this.maintainer = openFolder(path.join(home, name), userEnv(home));
  }

  /** Its default branch has the decision `road`, which says "Use trucks.". */
  static async create(name: string): Promise<MirroredRepository> {
    const repository = new MirroredRepository(name);
    const { maintainer, remote } = repository;
    git(maintainer, 'init', '-q', '--bare', remote);
    git(maintainer, 'init', '-q');
    git(maintainer, 'remote', 'add', 'origin', remote);
    // Repositories with the same first commit would be forks of each other. The path is random, so it stays out of
    // the README, where a search could find it.
    fs.writeFileSync(path.join(maintainer.cwd, '.remote'), remote);
    fs.writeFileSync(path.join(maintainer.cwd, 'README.md'), `${name}.git`);
    await maintainer.print('init', '--one-file-per-type');
    await maintainer.print('add', 'decision', 'Road', '-m', 'Use trucks.', '--id', 'road');
    repository.push();
    return repository;
  }

  /** Commits a clone's files, and makes that commit the default branch. */
  push(folder = this.maintainer): void {
    commit(folder);
    git(folder, 'push', '-qf', 'origin', 'HEAD:main');
  }

  add({ dataDir }: Hub): Promise<Finished> {
    return hubCommand(dataDir, 'mirror', `file://${this.remote}`, '--project', this.name, '--yes');
  }

  /** Pushes a clone's files, and waits for a pass. */
  async merge({ dataDir }: Hub, folder?: Folder): Promise<void> {
    this.push(folder);
    succeeded(await hubCommand(dataDir, 'mirror', '--now'));
  }

  /** Clones the repository into a user's home folder, without connecting it. */
  clone(user: Folder, { name = this.name }: { name?: string } = {}): Folder {
    git(user, 'clone', '-q', this.remote, `../${name}`);
    return openFolder(path.join(user.cwd, '..', name), user.env);
  }

  async connect(user: Folder): Promise<Folder> {
    const folder = this.clone(user);
    await folder.print('connection', 'register', '--project', this.name, '--no-input');
    await folder.print('sync');
    return folder;
  }
}
