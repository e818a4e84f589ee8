/** Creates repositories on Gitea: a developer's project, and a mirror of ctx Hub. */

import fs from 'node:fs';
import path from 'node:path';
import { CTX, tempDir } from '../support/processes';
import { succeeded } from '../support/projects';
import { Recording } from '../support/recording';
import type { GiteaServer } from './gitea-server';
import { createCleanEnv, runProgram } from './programs';

type Files = Readonly<Record<string, string>>;

/** The version that the rollout guide installs. */
export const RELEASE_TAG = /ctx-hub@(v[\d.]+)/.exec(fs.readFileSync('docs/using/rollout.md', 'utf8'))?.[1] ?? '';

const GIT_IDENTITY = {
  GIT_AUTHOR_NAME: 'ada',
  GIT_AUTHOR_EMAIL: 'ada@example.org',
  GIT_COMMITTER_NAME: 'ada',
  GIT_COMMITTER_EMAIL: 'ada@example.org',
};

/** The developer's clone of a repository. */
export class ForgeRepository {
  readonly dir: string;
  readonly env = { ...createCleanEnv(tempDir('ctx-user')), ...GIT_IDENTITY };

  private constructor(readonly name: string) {
    this.dir = path.join(tempDir(), name);
    fs.mkdirSync(this.dir);
  }

  static async create(gitea: GiteaServer, name: string, isPrivate = true): Promise<ForgeRepository> {
    const repository = new ForgeRepository(name);
    await gitea.createRepository(name, isPrivate);
    await repository.git('init', '--quiet', '--template=', '--initial-branch=main');
    await repository.git('remote', 'add', 'origin', gitea.getGitUrl('developer', name));
    return repository;
  }

  /** Clones a repository as another user. */
  static async clone(gitea: GiteaServer, name: string): Promise<ForgeRepository> {
    const repository = new ForgeRepository(name);
    await repository.git('clone', '--quiet', '--template=', gitea.getGitUrl('developer', name), '.');
    return repository;
  }

  /** @returns the program's output. A failure fails the test. */
  async run(...command: readonly string[]): Promise<string> {
    return succeeded(await runProgram(command, { cwd: this.dir, env: this.env })).stdout.trim();
  }

  git(...args: readonly string[]): Promise<string> {
    return this.run('git', ...args);
  }

  async commit(files: Files = {}): Promise<void> {
    for (const [file, text] of Object.entries(files)) {
      fs.mkdirSync(path.dirname(path.join(this.dir, file)), {
        recursive: true,
      });
      fs.writeFileSync(path.join(this.dir, file), text);
    }
    await this.git('add', '--all');
    await this.git('commit', '--quiet', '--allow-empty', '--message', 'Change some files');
  }

  /** Commits everything, and pushes the current branch. */
  async push(files: Files = {}): Promise<void> {
    await this.commit(files);
    await this.git('push', '--quiet', 'origin', 'HEAD');
  }

  /** Switches to a branch, at the commit that `from` has on the server. */
  async switchTo(branch: string, from = branch): Promise<void> {
    await this.git('fetch', '--quiet', 'origin', from);
    await this.git('checkout', '--quiet', '-B', branch, 'FETCH_HEAD');
  }
}

/**
 * Tags the current build with the real release script, and pushes it to `acme/ctx-hub`.
 * @returns a checkout of the tag, which has no packages and so can't build anything
 */
export async function publishRelease(gitea: GiteaServer): Promise<string> {
  const mirror = await ForgeRepository.create(gitea, 'ctx-hub', false);
  for (const file of ['action.yml', 'templates', 'scripts', '.gitignore', '.npmignore'])
    fs.cpSync(file, path.join(mirror.dir, file), { recursive: true });
  await mirror.commit({
    'package.json': JSON.stringify({ version: RELEASE_TAG.slice(1) }),
  });
  const dist = path.join(mirror.dir, 'dist');
  fs.cpSync(path.dirname(CTX), dist, {
    recursive: true,
    filter: (file) => !file.endsWith('.map'),
  });
  await mirror.run(process.execPath, 'scripts/release/tag-release.mjs', '--no-build');
  await mirror.git('push', '--quiet', 'origin', 'main', RELEASE_TAG);
  fs.rmSync(dist, { recursive: true });
  await mirror.git('checkout', '--quiet', RELEASE_TAG);
  return mirror.dir;
}

/** Reads the files that `ctx ci setup` of 0.2.0 wrote, and points them to the release that the tests publish. */
export async function readRecordedJobs(host: 'github' | 'gitlab', ...names: readonly string[]): Promise<Files> {
  const recording = await Recording.unpack('ci-jobs');
  const files: Record<string, string> = {};
  for (const name of names) {
    const text = fs.readFileSync(recording.path(`users/ada/${host}/${name}`), 'utf8');
    files[name] = text.replaceAll('v0.2.0', RELEASE_TAG);
  }
  return files;
}
