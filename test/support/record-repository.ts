/** Repositories that keep their decisions in a folder of ADRs. */

import fs from 'node:fs';
import path from 'node:path';
import { commit, git } from './git';
import { tempDir, userEnv } from './processes';
import { type Folder, openFolder } from './team';

/** A record whose title is only in its heading, so that a test can tell whether the title is shown. */
export const formatAdr = (title: string, status = 'Accepted', decision = 'It suits us.'): string =>
  `# ${title}\n\nDate: 2025-01-05\n\n## Status\n\n${status}\n\n## Context\n\nThe old way is slow.\n\n## Decision\n\n${decision}\n`;

export function writeFiles({ cwd }: Folder, files: Readonly<Record<string, string>>): void {
  for (const [file, text] of Object.entries(files)) {
    fs.mkdirSync(path.dirname(path.join(cwd, file)), { recursive: true });
    fs.writeFileSync(path.join(cwd, file), text);
  }
}

/** Commits the files to a new repository called `shop`, in which ctx has never run. */
export function createRepository(
  files: Readonly<Record<string, string>>,
  env = userEnv(tempDir()),
): Folder & { readonly dir: string } {
  const dir = path.join(tempDir(), 'shop');
  const repository = { ...openFolder(dir, env), dir };
  git(repository, 'init', '-q');
  writeFiles(repository, files);
  commit(repository);
  return repository;
}
