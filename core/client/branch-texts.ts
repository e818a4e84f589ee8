/** What the checked-out branch has had in its files: it tells which of two texts is the newer one here, and what was deleted. */
import { randomUUID } from 'node:crypto';
import path from 'node:path';
import { parseContext, sharedContent } from '../context/parse';
import { ENTRY_TYPES, type EntryType } from '../entry';
import { onFault } from '../errors';
import { sha256Hex } from '../machine/files/sha256';
import type { HubFolder } from './hub-folder/hub-folder';
import { ask, PLAIN_LOG } from './project/git';
import { localIdOf } from './project/local-entries';
import { type ProjectPaths, repositoryOf } from './project/project-directory';

/** Only the newest commits of a file are read, so that this takes no longer as a project grows old. */
const MAX_COMMITS = 100;

export interface PastTexts {
  /** Hashes of what was shared, or could have been. */
  readonly hashes: ReadonlySet<string>;
  /** Of the newest one. */
  readonly title: string;
  readonly content: string;
}

export interface BranchTexts {
  /** By id. */
  readonly texts: ReadonlyMap<string, PastTexts>;
  /** When the branch got the texts that it has. */
  readonly at: string;
  /** The same, but only in a clone without its history. */
  readonly only?: string | undefined;
}

/** @param isWhole false reads only the texts of the last commit */
async function readTexts(
  { root, files }: ProjectPaths,
  project: string,
  types: readonly EntryType[],
  refs: readonly string[],
  isWhole: boolean,
): Promise<BranchTexts> {
  const texts = new Map<string, { hashes: Set<string>; title: string; content: string }>();
  const isShallow = (await ask(root, ['rev-parse', '--is-shallow-repository'])).trim() === 'true';
  const last = [...PLAIN_LOG, '-1', '--first-parent', '--format=%cI', '--', ...types.map((type) => files[type])];
  const at = (await ask(root, last)).trim();
  for (const type of types) {
    const name = path.relative(root, files[type]).split(path.sep).join('/');
    const commits = [...PLAIN_LOG, ...refs, `--max-count=${MAX_COMMITS}`, `--format=%H:./${name}`, '--', name];
    const log = isWhole ? await ask(root, commits) : `HEAD:./${name}`;
    const boundary = `${randomUUID()}\n`;
    const found = await ask(root, ['cat-file', `--batch=${boundary.trimEnd()}`], log);
    // For a commit that deletes the file, git writes one line and no boundary.
    const versions = found.replaceAll(/^\w+:\.\/.* missing\n/gm, '').split(boundary);
    for (const entry of versions.flatMap((text) => parseContext(type, text).entries)) {
      const id = localIdOf(entry, project);
      const content = sharedContent(entry);
      const past = texts.get(id) ?? { hashes: new Set(), title: entry.title, content };
      past.hashes.add(sha256Hex(content));
      texts.set(id, past);
    }
  }
  return { texts, at, only: isWhole && !isShallow ? undefined : at };
}

/** @param refs other branches, as `git log` names them @returns `undefined` without git, a repository or a commit */
export async function textsOfBranch(
  paths: ProjectPaths,
  project: string,
  types: readonly EntryType[],
  refs: readonly string[] = [],
): Promise<BranchTexts | undefined> {
  if (repositoryOf(paths.root) === undefined) return undefined;
  const read = (isWhole: boolean): Promise<BranchTexts | undefined> =>
    readTexts(paths, project, types, refs, isWhole).catch(onFault(() => undefined));
  // A partial clone lacks earlier texts, and git may need too long to find them.
  return (await read(true)) ?? read(false);
}

/** Ids of all entries that the branch has or had; `undefined` if git cannot tell, as in a clone without its history. */
export async function idsOfBranch(
  { project: { root, files }, branch }: HubFolder,
  names: readonly string[],
): Promise<ReadonlySet<string> | undefined> {
  const ids = new Set<string>();
  if (repositoryOf(root) === undefined) return ids;
  // There may be no commit yet, or no git.
  const facts = await ask(root, ['rev-parse', '--is-shallow-repository', 'HEAD']).catch(onFault(() => undefined));
  if (facts === undefined) return ids;
  const [isShallow, head] = facts.split('\n');
  if (isShallow !== 'false') return undefined;
  const key = [head, ...names].join(' ');
  const [last] = (await branch.read()).values as readonly { readonly key: string; readonly ids?: readonly string[] }[];
  if (last?.key === key) return last.ids && new Set(last.ids);
  const changesOf = (type: EntryType): Promise<string> =>
    ask(root, [...PLAIN_LOG, '-p', '--unified=0', '--format=', 'HEAD', '--', files[type]]);
  const logs = await Promise.all(ENTRY_TYPES.map(changesOf)).catch(onFault(() => undefined));
  for (const [at, type] of ENTRY_TYPES.entries()) {
    for (const change of (logs?.[at] ?? '').split(/^@@ .*\n/m)) {
      const { entries } = parseContext(type, change.replaceAll(/^[+-]/gm, ''));
      for (const entry of entries) for (const name of names) ids.add(localIdOf(entry, name));
    }
  }
  // A failure is remembered, too, because git may have taken long.
  await branch.replace([{ key, ids: logs && [...ids] }], false).catch(() => undefined);
  return logs && ids;
}
