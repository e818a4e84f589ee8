/**
 * Plans and writes changes to `rules.yml` and the pinned files. A pinned file, in `.context/followed/`, is the
 * project's copy of one source's rules. Nothing is written until every source has been fetched.
 */

import fs from 'node:fs';
import fsp from 'node:fs/promises';
import path from 'node:path';
import { requireText } from '../../base/decode';
import { HubError, onHubError } from '../../base/errors';
import { REQUEST_TIMEOUT_MS } from '../../base/limits';
import { writeFileAtomic } from '../../machine/files/atomic-file';
import { rethrowFileError } from '../../machine/files/file-errors';
import { withLock } from '../../machine/files/file-lock';
import { sha256Hex } from '../../machine/files/sha256';
import { requireCheckedOut } from '../../machine/git/sparse-checkout';
import { MAX_FOLLOWED_FILE_BYTES, MAX_RULES, MAX_TOTAL_RULE_SIZE } from '../../rules/base/limits';
import {
  createSourceSizeError,
  planSourceUpdate,
  type SourceSettings,
  type SourceUpdate,
} from '../../rules/following/source-update';
import type { RulesConfig } from '../../rules/formats/config';
import { type ConfigListEdit, editRulesConfig } from '../../rules/formats/edit-config';
import {
  formatFollowedFile,
  getFollowedFile,
  isPinnedFrom,
  parseFollowedFile,
} from '../../rules/formats/followed-file';
import {
  FOLLOWED_RULES_DIR,
  refersToRule,
  type Rule,
  type RuleProblem,
  RULES_CONFIG_FILE,
} from '../../rules/formats/model';
import { measureRules } from '../../rules/rule-set';
import { createHubDir } from '../project/hub-directory';
import type { ProjectPaths } from '../project/project-directory';
import { readFollowedFile } from '../rules/followed-rules';
import { loadProjectRules } from '../rules/load-rules';
import { loadRulesConfig, readRuleBytes } from '../rules/rule-files';
import { fetchGitSource } from './git-source';
import { type FetchContext, fetchHubSource, withReaderSession } from './hub-source';

/**
 * Loads `rules.yml` and throws if the file has any problems. The parser omits invalid sources, so without this check, a
 * typo could make a source look as if it had been removed.
 */
export function requireValidConfig(root: string): RulesConfig {
  const problems: RuleProblem[] = [];
  const config = loadRulesConfig(root, problems);
  const [problem] = problems;
  if (problem === undefined) return config;
  throw new HubError('bad_data', `${problem.file}:${problem.line}: ${problem.message}`);
}

/** Runs `work` under a lock that serializes changes to the project's rules. Don't fetch while holding the lock. */
export async function withRulesLock<T>(paths: ProjectPaths, work: () => Promise<T>): Promise<T> {
  await requireCheckedOut(paths.contextDir);
  await createHubDir(paths);
  return withLock(paths.filesLock, { timeoutMs: 2 * REQUEST_TIMEOUT_MS, resourceName: RULES_CONFIG_FILE }, work);
}

/**
 * @returns a function that saves the edit. Saving is a separate step so that the caller can validate the edit before
 * writing other files.
 */
export function prepareConfigEdit(root: string, edit: ConfigListEdit): () => Promise<void> {
  const file = path.join(root, RULES_CONFIG_FILE);
  const stats = fs.lstatSync(file, { throwIfNoEntry: false });
  const currentText = stats === undefined ? '' : requireText(readRuleBytes(root, RULES_CONFIG_FILE), RULES_CONFIG_FILE);
  const editedText = editRulesConfig(currentText, edit);
  return () => writeFileAtomic(file, editedText, { expected: { stats } });
}

export interface PreparedUpdate extends SourceUpdate {
  /** The new text of the pinned file, or undefined if the file is up to date. */
  readonly text: string | undefined;
}

export const listChangedPinnedFiles = (updates: readonly PreparedUpdate[]): string[] =>
  updates.filter(({ text }) => text !== undefined).map(({ source }) => getFollowedFile(source.name));

function formatAndVerify({ source: { name }, nextSource }: SourceUpdate): string {
  const text = formatFollowedFile(name, nextSource, sha256Hex);
  if (Buffer.byteLength(text) > MAX_FOLLOWED_FILE_BYTES) throw createSourceSizeError();
  // Escaping can push a rule over a size limit. Pinning an oversized rule would make every check in this project fail.
  const [problem] = parseFollowedFile(name, text, sha256Hex).problems;
  if (problem !== undefined) throw new HubError('bad_data', `One of its rules can't be pinned: ${problem.message}`);
  return text;
}

/**
 * Warns about exceptions that will stop working. Exceptions refer to rules by name, so renaming a rule turns it back
 * on.
 */
function listLostExceptions(root: string, { changes }: SourceUpdate): string[] {
  const { exceptions } = loadRulesConfig(root, []);
  const warnings: string[] = [];
  for (const { kind, oldRule, newRule } of changes) {
    if (kind !== 'renamed' || oldRule === undefined || newRule === undefined) continue;
    if (!exceptions.some(({ rule }) => refersToRule(rule, oldRule))) continue;
    warnings.push(
      `${oldRule.id} is now ${newRule.id}. To keep its exceptions, use the new name in ${RULES_CONFIG_FILE}.`,
    );
  }
  return warnings;
}

export async function prepareUpdate(source: SourceSettings, context: FetchContext): Promise<PreparedUpdate> {
  const prepare = async (): Promise<PreparedUpdate> => {
    const { pinned: pinnedSource, problems, isNewerFormat } = readFollowedFile(context.paths.root, source.name);
    if (isNewerFormat) throw new HubError('unsupported_version', problems[0]?.message ?? '');

    const sameOriginPinnedSource =
      pinnedSource !== undefined && isPinnedFrom(pinnedSource, source) ? pinnedSource : undefined;
    const fetchedSource = await (source.git === undefined
      ? withReaderSession(context, (session) => fetchHubSource(session, source, sameOriginPinnedSource))
      : fetchGitSource(source.git, source, context));

    const update = planSourceUpdate(source, pinnedSource, fetchedSource);
    const { root } = context.paths;
    const notices = [...update.notices, ...listLostExceptions(root, update)];
    if (pinnedSource === undefined && fs.existsSync(path.join(root, getFollowedFile(source.name)))) {
      notices.push(
        `The pinned file couldn't be read, so every rule is listed as added. Review it with "git diff HEAD".`,
      );
    }

    const text = update.nextSource === pinnedSource && problems.length === 0 ? undefined : formatAndVerify(update);
    return { ...update, notices, text };
  };
  return prepare().catch(
    onHubError((cause) => {
      context.signal.throwIfAborted();
      throw new HubError(
        cause.code,
        `Couldn't get the rules of ${source.name}, so nothing was changed. ${cause.message}`,
        {
          cause,
        },
      );
    }),
  );
}

/** @throws HubError `cannot_create` if a link would redirect the write out of `.context` */
function resolveFollowedFolder(root: string): string {
  const folder = path.join(root, FOLLOWED_RULES_DIR);
  if (fs.lstatSync(folder, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return folder;
  throw new HubError('cannot_create', `${FOLLOWED_RULES_DIR} is a symbolic link. Replace it with a real folder.`);
}

/**
 * Checks the combined size of all sources. Sources that are each within the size limits could exceed those limits
 * together, which would make every check in this project fail.
 */
function assertWithinLimits(root: string, updates: readonly Pick<SourceUpdate, 'source' | 'nextSource'>[]): void {
  const updatedSourceNames = new Set(updates.map(({ source }) => source.name));
  const { rules: currentRules, shadowed: shadowedRules } = loadProjectRules(root).set;
  const isFromOtherSource = ({ source = '' }: Rule): boolean => !updatedSourceNames.has(source);
  const rules = [
    ...currentRules.filter(isFromOtherSource),
    ...updates.flatMap(({ nextSource }) => nextSource.rules.map(({ rule }) => rule)),
  ];

  const advice = 'Nothing was changed. Select fewer with --folder or --only.';
  if (rules.length > MAX_RULES) {
    const message = `This project would have ${rules.length} rules, but the limit is ${MAX_RULES}.`;
    throw new HubError('too_large', message, { advice });
  }

  const followedRules = [
    ...rules.filter(({ source }) => source !== undefined),
    ...shadowedRules.map(({ rule }) => rule).filter(isFromOtherSource),
  ];
  if (measureRules(followedRules) > MAX_TOTAL_RULE_SIZE) {
    const message = `The followed rules would exceed ${MAX_TOTAL_RULE_SIZE} characters of patterns and globs.`;
    throw new HubError('too_large', message, { advice });
  }
}

/** Writes the pinned files. Call this inside {@link withRulesLock}. */
export async function writeUpdates(root: string, updates: readonly PreparedUpdate[]): Promise<void> {
  const changedUpdates = updates.filter(
    (update): update is PreparedUpdate & { text: string } => update.text !== undefined,
  );
  if (changedUpdates.length === 0) return;
  assertWithinLimits(root, changedUpdates);

  const folder = resolveFollowedFolder(root);
  await fsp.mkdir(folder, { recursive: true }).catch(rethrowFileError('create', folder));
  for (const { source, text } of changedUpdates) {
    const file = path.join(root, getFollowedFile(source.name));
    await writeFileAtomic(file, text, { expected: { stats: fs.lstatSync(file, { throwIfNoEntry: false }) } });
  }
}

/**
 * Deletes pinned files. Call this inside {@link withRulesLock}.
 * @param files project-relative paths of files in `.context/followed`
 */
export async function removeFollowedFiles(root: string, files: readonly string[]): Promise<void> {
  if (files.length === 0) return;
  const folder = resolveFollowedFolder(root);
  for (const file of files) await fsp.rm(path.join(root, file), { force: true }).catch(rethrowFileError('write', file));
  // Remove the folder if it's now empty.
  await fsp.rmdir(folder).catch(() => undefined);
}
