/**
 * Two users share drafts of ADRs, decisions and learnings from pull requests, which end in every way that Git allows.
 * The model is only the last merged word of each topic, so exactly one answer is right.
 */

import assert from 'node:assert/strict';
import fs from 'node:fs';
import path from 'node:path';
import { commit, git } from '../../support/git';
import type { HubProcess } from '../../support/hub-process';
import { MirroredRepository, replaceText } from '../../support/mirrored-repository';
import { operate } from '../../support/people';
import { logOf, succeeded } from '../../support/projects';
import { type Folder, joinTeam, startProject } from '../../support/team';
import { ENTRY_FILES, WORD } from './texts';

export const CHANGES = ['new-record', 'edit-record', 'edit-decision', 'edit-learning'] as const;
const MERGES = ['merge', 'squash', 'cherry-pick', 'rename', 'withdraw-merge'] as const;
export const ENDINGS = [...MERGES, 'abandon', 'revert', 'withdraw', 'withdraw-retract'] as const;

export type Change = (typeof CHANGES)[number];
export type Ending = (typeof ENDINGS)[number];

interface PullRequest {
  readonly author: Folder;
  readonly topic: string;
  /** Also the name of its branch. */
  readonly word: string;
  readonly number: string;
  readonly ending: Ending;
}

interface Listed {
  readonly title: string;
  readonly stage: string;
  readonly content: string;
  readonly counted?: { readonly content: string };
  readonly draft?: object;
}

const PROJECT = 'shop';
const ADR_FOLDER = 'docs/adr';
const EXPIRY_MS = 31 * 24 * 60 * 60 * 1_000;

/** A heading such as `Record18` in a file with that number would be its label, and not a title. */
const nameRecord = (count: number): string => `Record${count}topic`;

function findFile({ cwd }: Folder, topic: string): string {
  if (topic === 'decision' || topic === 'learning') return ENTRY_FILES[topic];
  return `${ADR_FOLDER}/${fs.readdirSync(path.join(cwd, ADR_FOLDER)).find((name) => name.endsWith(`-${topic.toLowerCase()}.md`))}`;
}

export class PullRequestTeam {
  private readonly mergedWords = new Map([
    ['decision', 'w1'],
    ['learning', 'w2'],
    [nameRecord(3), 'w3'],
  ]);
  private readonly erasedWords: string[] = [];
  private open: PullRequest[] = [];
  private count = this.mergedWords.size;

  private constructor(
    private readonly hub: HubProcess,
    private readonly isMirrored: boolean,
    private readonly users: readonly [Folder, Folder],
    private readonly reader: Folder,
  ) {}

  static async start(hub: HubProcess, isMirrored: boolean): Promise<PullRequestTeam> {
    const repository = await MirroredRepository.create(PROJECT);
    const ada = await repository.connect(await joinTeam(hub, 'ada'));
    await ada.print('delete', 'road');
    await ada.print('add', 'decision', 'decision', '-m', 'Says w1.', '--id', 'decision', '--share');
    await ada.print('add', 'learning', 'learning', '-m', 'Says w2.', '--id', 'learning', '--share');
    await ada.print('add', 'decision', nameRecord(3), '-m', 'Says w3.', '--adr', '--share');
    repository.push(ada);
    if (isMirrored) succeeded(await repository.add(hub));
    const bob = await repository.connect(await joinTeam(hub, 'bob'));
    return new PullRequestTeam(hub, isMirrored, [ada, bob], await startProject(await joinTeam(hub, 'eve'), 'web'));
  }

  /** Opens a pull request. It stays open until its author or its topic is needed again, so that branches fall behind. */
  async propose(change: Change, ending: Ending): Promise<void> {
    const word = `w${++this.count}`;
    const author = this.users[this.count % 2 === 0 ? 0 : 1];
    const topic =
      change === 'new-record'
        ? nameRecord(this.count)
        : ([...this.mergedWords.keys()].findLast((name) =>
            name.toLowerCase().startsWith(change.slice('edit-'.length)),
          ) ?? '');
    for (const request of this.open)
      if (request.author === author || request.topic === topic) await this.close(request);
    git(author, 'pull', '-q', '--prune');
    git(author, 'switch', '-qc', word);
    const json = await this.share(author, topic, word);
    const number = /"number":(\d+)/.exec(json)?.[1] ?? assert.fail(`${word} wasn't shared`);
    commit(author);
    git(author, 'push', '-qu', 'origin', word);
    this.open.push({ author, topic, word, number, ending });
  }

  /** 31 days after every branch was merged or deleted, the reader has exactly the default branch, and no draft. */
  async finish(): Promise<void> {
    for (const request of this.open) await this.close(request);
    const readRealTime = Date.now;
    // The commands run in this process.
    Date.now = () => readRealTime() + EXPIRY_MS;
    const entries = await this.checkReader().finally(() => (Date.now = readRealTime));
    assert.deepEqual(
      entries.flatMap(({ title, draft }) => (draft === undefined ? [] : title)),
      [],
      'no draft is left after 31 days',
    );
    const log = JSON.stringify(logOf(this.hub));
    for (const word of this.erasedWords) assert.ok(!log.includes(`Says ${word}.`), `${word} stays erased`);
  }

  private async share(author: Folder, topic: string, word: string): Promise<string> {
    const oldWord = this.mergedWords.get(topic);
    if (oldWord === undefined)
      return author.print('add', 'decision', topic, '-m', `Says ${word}.`, '--adr', '--share', '--json');
    const file = findFile(author, topic);
    replaceText(author, file, `Says ${oldWord}.`, `Says ${word}.`);
    await author.print('sync');
    return author.print('share', '--id', file.startsWith(ADR_FOLDER) ? file : topic, '--json');
  }

  private async close(request: PullRequest): Promise<void> {
    const { author, topic, word, number, ending } = request;
    this.open = this.open.filter((other) => other !== request);
    if (ending.startsWith('withdraw'))
      await this.users[author === this.users[0] ? 1 : 0].print('withdraw', number, '--branch', word);
    // A retraction would also erase the versions that were merged earlier.
    if (ending === 'withdraw-retract' && !this.mergedWords.has(topic)) {
      await author.print('retract', number);
      this.erasedWords.push(word);
    }
    endBranch(request);
    if (MERGES.some((merge) => merge === ending)) this.mergedWords.set(topic, word);
    if (this.isMirrored) await operate(this.hub, 'mirror', '--now');
    const status = await author.print('status');
    if (!this.isMirrored && status.includes('ctx share --changed')) await author.print('share', '--changed');
    const entries = await this.checkReader();
    const isAbandoned = ending === 'abandon' || ending === 'revert';
    assert.equal(
      status.includes(`ctx withdraw ${number} --branch ${word}\n`),
      isAbandoned,
      `the offer to withdraw ${word}\n${status}`,
    );
    if (ending === 'withdraw') assert.ok(!JSON.stringify(entries).includes(`Says ${word}.`), `${word} is hidden`);
  }

  /** What counts for the reader is always exactly what was merged. */
  private async checkReader(): Promise<Listed[]> {
    const { entries } = await this.reader.json<{ entries: Listed[] }>('list', '--project', PROJECT, '--limit', '200');
    const counting = entries
      .filter(({ stage }) => stage !== 'draft')
      .map((entry) => `${entry.title} ${entry.stage} ${WORD.exec((entry.counted ?? entry).content)?.[0]}`);
    assert.deepEqual(counting.sort(), [...this.mergedWords].map(([topic, word]) => `${topic} current ${word}`).sort());
    return entries;
  }
}

/** Merges the branch if its ending calls for that, and deletes it. */
function endBranch({ author, topic, word, ending }: PullRequest): void {
  const file = findFile(author, topic);
  if (ending === 'revert') git(author, 'revert', '--no-edit', 'HEAD');
  if (ending === 'rename' && file.startsWith(ADR_FOLDER)) {
    git(author, 'mv', file, `${ADR_FOLDER}/${word.slice(1).padStart(4, '0')}-renamed-${topic.toLowerCase()}.md`);
    commit(author);
  }
  git(author, 'switch', '-q', 'main');
  git(author, 'pull', '-q');
  if (['merge', 'revert', 'withdraw-merge'].includes(ending)) git(author, 'merge', '-q', '--no-ff', '--no-edit', word);
  if (ending === 'cherry-pick') git(author, 'cherry-pick', '-x', word);
  if (ending === 'squash' || ending === 'rename') {
    git(author, 'merge', '-q', '--squash', word);
    commit(author);
  }
  git(author, 'push', '-q', 'origin', 'main', `:${word}`);
  git(author, 'branch', '-qD', word);
}
