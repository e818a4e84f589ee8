/** How the simulated users work with Git, and what a repository's history holds. */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { git, tryGit } from '../../support/git';
import type { Merged } from './drafts';
import type { Model } from './model';
import {
  ENTRY_FILES,
  findTopic,
  isSameText,
  parseText,
  parseTexts,
  RULES_FOLDER,
  splitAtHeadings,
  type Text,
  type Texts,
  WORD,
} from './texts';
import type { Folder } from './world';

export const readBranch = (folder: Folder): string => git(folder, 'branch', '--show-current').trim();

export function commitAll(folder: Folder): void {
  git(folder, 'add', '-A');
  // This fails if nothing has changed.
  tryGit(folder, 'commit', '-qm', 'Work');
}

/** Keeps an edit over a deletion and a retirement over a current status, and combines two wordings into a new one. */
function mergeEntry(model: Model, base: string | undefined, ours: string | undefined, theirs: string | undefined) {
  if (ours === base) return theirs;
  if (theirs === base) return ours;
  if (ours === undefined || theirs === undefined) {
    model.keptWords.push(parseText(ours ?? theirs ?? '')?.word ?? '');
    return ours ?? theirs;
  }
  const ourText = parseText(ours);
  const theirText = parseText(theirs);
  const kept = theirText?.isRetired === true ? theirs : ours;
  if (ourText === undefined || theirText === undefined || ourText.word === theirText.word) return kept;
  return kept.replace(WORD, model.createWord(ourText.word, theirText.word));
}

/** Resolves a conflict in a file the way a careful user would, entry by entry. */
function resolveFile(model: Model, folder: Folder, file: string): void {
  const versions = [1, 2, 3].map((stage) => splitAtHeadings(tryGit(folder, 'show', `:${stage}:${file}`).stdout));
  const [, ours = [], theirs = []] = versions;
  const topics = new Set([...ours, ...theirs].flatMap((part) => findTopic(part) ?? []));
  const entries = [...topics].flatMap((topic) => {
    const [baseEntry, ourEntry, theirEntry] = versions.map((parts) =>
      parts.find((part) => findTopic(part) === topic)?.replace(/\s*(?:---\s*)?$/, '\n'),
    );
    return mergeEntry(model, baseEntry, ourEntry, theirEntry) ?? [];
  });
  const introduction = ours.filter((part) => findTopic(part) === undefined).join('');
  const text = introduction + entries.join('\n---\n\n');
  if (text === '') fs.rmSync(path.join(folder.dir, file), { force: true });
  else fs.writeFileSync(path.join(folder.dir, file), text);
}

/** Commits the user's work, and brings in the default branch. */
export function pull(model: Model, folder: Folder, how: 'merge' | 'rebase'): void {
  commitAll(folder);
  git(folder, 'fetch', '-q', '--prune');
  for (let step = 'origin/main'; tryGit(folder, how, step).status !== 0; step = '--continue') {
    const files = git(folder, 'diff', '--name-only', '--diff-filter=U').split('\n').slice(0, -1);
    assert.notEqual(files.length, 0, `git ${how} ${step} failed without a conflict`);
    for (const file of files) resolveFile(model, folder, file);
    git(folder, 'add', '-A');
  }
}

const textsByCommit = new Map<string, Texts>();

function readCommit(folder: Folder, commit: string): Texts {
  const texts =
    textsByCommit.get(commit) ??
    parseTexts(tryGit(folder, 'grep', '-h', '', commit, '--', ...Object.values(ENTRY_FILES), RULES_FOLDER).stdout);
  textsByCommit.set(commit, texts);
  return texts;
}

/** Answers questions about a repository that isn't changing. */
export class History {
  private readonly commits = new Map<string, readonly Texts[]>();
  private branch: string | undefined;

  constructor(private readonly folder: Folder) {}

  /**
   * Returns an entry's text in each commit that has it, newest first.
   * @param revisions as for `git rev-list`
   */
  list(topic: Text['topic'], ...revisions: readonly string[]): readonly Text[] {
    return this.listCommits(...revisions).flatMap((texts) => texts.get(topic) ?? []);
  }

  private listCommits(...revisions: readonly string[]): readonly Texts[] {
    const key = revisions.join(' ');
    const commits =
      this.commits.get(key) ??
      git(this.folder, 'rev-list', ...revisions)
        .split('\n')
        .slice(0, -1)
        .map((commit) => readCommit(this.folder, commit));
    this.commits.set(key, commits);
    return commits;
  }

  readMerged(topic: Text['topic']): Merged {
    const [tip] = this.listCommits('origin/main');
    const history = this.list(topic, 'origin/main');
    const line = this.list(topic, '--first-parent', 'origin/main');
    return { text: tip?.get(topic), history, line };
  }

  isOnDefaultBranch(): boolean {
    this.branch ??= readBranch(this.folder);
    return this.branch === 'main';
  }

  /** Whether a commit that the current branch lacks removes the entry. */
  hasDeletion(topic: Text['topic']): boolean {
    const lines = git(this.folder, 'rev-list', '--parents', '--all', '^HEAD').split('\n').slice(0, -1);
    return lines.some((line) => {
      const [isInCommit, ...areInParents] = line.split(' ').map((commit) => readCommit(this.folder, commit).has(topic));
      return isInCommit === false && areInParents.includes(true);
    });
  }

  has(text: Text, ...revisions: readonly string[]): boolean {
    return this.list(text.topic, ...revisions).some((committed) => isSameText(committed, text));
  }
}
