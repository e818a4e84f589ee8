/** A repository for a hub to mirror. Each change is a commit on its branch `main`. */

import fs from 'node:fs';
import path from 'node:path';
import { git } from './git';
import { tempDir } from './processes';
import { type CliProject, projectAt } from './projects';

/** A file's text or bytes, a symbolic link, or `undefined` to delete the file or folder. */
export type Files = Readonly<Record<string, string | Buffer | { readonly link: string } | undefined>>;

export interface Upstream extends CliProject {
  readonly merge: (files: Files) => void;
  readonly git: (...args: readonly string[]) => string;
}

export function openUpstream(dir: string): Upstream {
  const project = projectAt(dir);
  const merge = (files: Files): void => {
    for (const [file, content] of Object.entries(files)) {
      const target = path.join(project.dir, file);
      fs.rmSync(target, { recursive: true, force: true });
      if (content === undefined) continue;
      fs.mkdirSync(path.dirname(target), { recursive: true });
      if (typeof content === 'string' || Buffer.isBuffer(content)) fs.writeFileSync(target, content);
      else fs.symlinkSync(content.link, target);
    }
    git(project, 'add', '-A');
    git(project, 'commit', '-q', '--allow-empty', '-m', 'work');
  };
  return { ...project, merge, git: (...args) => git(project, ...args) };
}

export function newUpstream(name: string, firstFiles: Files = {}): Upstream {
  const upstream = openUpstream(path.join(tempDir('ctx-upstream'), name));
  fs.mkdirSync(upstream.dir);
  upstream.git('init', '-q');
  // The folder makes the first commit differ from that of any other repository.
  upstream.merge({ 'README.md': upstream.dir, ...firstFiles });
  return upstream;
}

/** A record whose default decision repeats its title, so that a mirror doesn't take it for another record renamed. */
export const formatAdr = (title: string, decision = `We will do this: ${title}.`, status = 'Accepted'): string =>
  `# ${title}\n\nDate: 2025-01-05\n\n## Status\n\n${status}\n\n## Context\n\nThe old way is too slow.\n\n## Decision\n\n${decision}\n`;

/** The output of `ctx hub mirror --json`, as far as tests read it. */
export interface MirrorList {
  readonly mirrors: readonly {
    readonly project: string;
    readonly state: string;
    readonly error?: { readonly message: string };
    readonly last_pass?: { readonly published: number };
  }[];
}
