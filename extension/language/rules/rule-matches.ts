/** Searches a project's saved files for what rules match, without delaying diagnostics. */

import { setImmediate, setTimeout } from 'node:timers/promises';
import type { CancellationToken } from 'vscode-languageserver';
import { HubError } from '../../../core/base/errors';
import { pluralize } from '../../../core/base/units';
import { readChangedTexts } from '../../../core/client/rules/changed-texts';
import { resolveInstructionFile } from '../../../core/client/rules/checked-files';
import type { MatchedFile } from '../../../core/client/rules/match-rules';
import { listSelection, type ProjectChanges, toProjectChanges } from '../../../core/client/rules/project-changes';
import { MAIN_INSTRUCTION_FILE } from '../../../core/rules/base/agent-block';
import { checkText, type RuleViolation } from '../../../core/rules/check';
import { hasPatterns, type Rule } from '../../../core/rules/formats/model';
import { createRuleSet, getRulesForPath } from '../../../core/rules/rule-set';
import type { WatchedProject } from './watched-projects';

/** How long the search runs before the server handles other messages. */
const TIME_SLICE_MS = 4;
const BUSY_POLL_MS = 10;
/** How many files are read at a time. Git's attributes for a batch are parsed in one step, which has to be short. */
const FILES_PER_BATCH = 1_000;
const MAX_LINE_LENGTH = 200;
/** How much of a long line is kept before the match. */
const CONTEXT_BEFORE_LENGTH = 40;

/** Lines and columns are one-based. */
interface RuleMatch {
  /** Relative to the project. */
  readonly file: string;
  readonly line: number;
  readonly column: number;
  readonly endColumn: number;
  readonly text: string;
}

export interface MatchList {
  readonly count: number;
  /** False if a file couldn't be searched. */
  readonly isComplete: boolean;
  /** The first matches. */
  readonly listed: readonly RuleMatch[];
}

export interface SearchOptions {
  /** The most matches to list for each rule. */
  readonly limit: number;
  /** Whether a document is waiting for its diagnostics. The search pauses until none is. */
  readonly isBusy: () => boolean;
  readonly token?: CancellationToken | undefined;
}

/** Returns text that changes whenever a rule's matches could, so that editing the title doesn't repeat the search. */
export const getRuleMatchKey = ({ file, scope, globs, checks }: Rule): string =>
  JSON.stringify([file, scope, globs, checks.map(({ kind, value }) => [kind, value])]);

function toMatch(file: string, { line, column, endColumn, lineText, detail }: RuleViolation): RuleMatch {
  const start = Math.max(0, column - 1 - CONTEXT_BEFORE_LENGTH);
  const excerpt = (start > 0 ? '…' : '') + lineText.slice(start, start + MAX_LINE_LENGTH).trim();
  // Copy the excerpt, because a slice would keep the whole file's text in memory.
  return { file, line, column, endColumn, text: detail ?? Buffer.from(excerpt).toString() };
}

/**
 * Returns a function to await between the steps of a search. After each time slice, it lets the server handle other
 * messages. It resolves to false once the search is canceled.
 */
function createPacer({ isBusy, token }: SearchOptions): () => Promise<boolean> {
  let sliceEnd = 0;
  return async () => {
    if (performance.now() < sliceEnd) return true;
    await setImmediate();
    while (isBusy()) await setTimeout(BUSY_POLL_MS);
    sliceEnd = performance.now() + TIME_SLICE_MS;
    return token?.isCancellationRequested !== true;
  };
}

async function* readInBatches(changes: ProjectChanges, files: readonly MatchedFile[]) {
  for (let start = 0; start < files.length; start += FILES_PER_BATCH)
    yield* readChangedTexts(changes, files.slice(start, start + FILES_PER_BATCH));
}

/**
 * Finds the violations of rules with distinct names, regardless of exceptions, in the files that `ctx check --all`
 * reads. For a rule without patterns, finds the files that it applies to. Runs Git.
 * @returns a list for each rule, or undefined if the search was canceled
 */
export async function findRuleMatches(
  { realRoot, today, rules: { isRuleFile } }: WatchedProject,
  rules: readonly Rule[],
  options: SearchOptions,
): Promise<MatchList[] | undefined> {
  const set = createRuleSet(rules, [], today);
  const lists = new Map(rules.map((rule) => [rule, { count: 0, isComplete: true, listed: [] as RuleMatch[] }]));
  const addMatch = (rule: Rule, createMatch: () => RuleMatch): void => {
    const list = lists.get(rule);
    if (list !== undefined && ++list.count <= options.limit) list.listed.push(createMatch());
  };
  const markIncomplete = (file: MatchedFile): void => {
    for (const [rule, list] of lists) if (file.rules.includes(rule)) list.isComplete = false;
  };

  const pace = createPacer(options);
  const selection = await listSelection(realRoot, { all: true });
  if (!(await pace())) return undefined;
  const changes = toProjectChanges(realRoot, selection);

  const textFiles: MatchedFile[] = [];
  for (const file of changes.files.toSorted((a, b) => (a.path < b.path ? -1 : 1))) {
    if (!(await pace())) return undefined;
    // A rule that is being written isn't among the project's rule files yet.
    if (isRuleFile(file.path) || rules.some((rule) => rule.file === file.path)) continue;
    const fileRules = getRulesForPath(set, file.path);
    for (const rule of fileRules.filter((candidate) => !hasPatterns(candidate)))
      addMatch(rule, () => ({ file: file.path, line: 1, column: 1, endColumn: 1, text: '' }));
    if (fileRules.some(hasPatterns)) textFiles.push({ ...file, rules: fileRules.filter(hasPatterns) });
  }

  const instructionLinkTarget = resolveInstructionFile(realRoot);
  for await (const [file, content] of readInBatches(changes, textFiles)) {
    if (!(await pace())) return undefined;
    if (content.kind === 'unreadable') markIncomplete(file);
    if (content.kind !== 'text') continue;
    const { text, isMarkedGenerated: hasGeneratedAttribute } = content.currentVersion;
    const path = file.path === instructionLinkTarget ? MAIN_INSTRUCTION_FILE : file.path;
    try {
      for (const violation of checkText(set, { path, text, hasGeneratedAttribute }, file.rules).violations)
        addMatch(violation.rule, () => toMatch(file.path, violation));
    } catch (error) {
      if (!(error instanceof HubError)) throw error;
      markIncomplete(file);
    }
  }
  return [...lists.values()];
}

export function formatMatchCount(rule: Rule, { count, isComplete }: MatchList): string {
  if (!hasPatterns(rule)) return `Applies to ${pluralize(count, 'file')}`;
  const atLeast = isComplete ? '' : 'at least ';
  const isOnlyRequired = rule.checks.length === 1 && rule.checks[0]?.kind === 'require';
  return isOnlyRequired
    ? `Missing in ${atLeast}${pluralize(count, 'file')}`
    : `Matches ${atLeast}${pluralize(count, 'place')}`;
}
