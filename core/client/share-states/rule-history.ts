/**
 * Reads earlier versions of a project's rules from Git. ctx uses this history to tell an edit from an outdated
 * checkout.
 */

import path from 'node:path';
import { onHubError } from '../../base/errors';
import { sha256Hex } from '../../machine/files/sha256';
import { readGitBlobs } from '../../machine/git/changes';
import { listCommittedFiles } from '../../machine/git/committed-files';
import { type FileChange, listFileChanges } from '../../machine/git/file-changes';
import { listMissingBlobs } from '../../machine/git/missing-history';
import { findRepositoryRoot } from '../../machine/git/repository';
import { toRuleEntryId } from '../../model/entry/rule-id';
import { MAX_RULE_FILE_BYTES } from '../../rules/base/limits';
import type { Rule } from '../../rules/formats/model';
import { formatDeletedRuleEntry, formatRuleEntry } from '../../rules/formats/rule-entry';
import { getRuleNameFromPath } from '../../rules/formats/rule-file';
import { parseRuleFolders } from '../../rules/formats/rule-folder';

const MAX_COMMITS = 200;

export interface CommittedRule {
  readonly commit: string;
  /** The text of the entry that would be shared from this commit. */
  readonly content: string;
  readonly sha256: string;
  /** Undefined if the commit deleted the rule. */
  readonly rule: Rule | undefined;
}

/** Each rule's commits, newest first, keyed by the rule's entry ID. */
export type RuleHistory = ReadonlyMap<string, readonly CommittedRule[]>;

export interface RuleHistoryQuery {
  readonly root: string;
  readonly folders: readonly string[];
  readonly ruleIds: ReadonlySet<string>;
}

const toPathspecs = (folders: readonly string[]): string[] => folders.map((folder) => `:(literal)${folder}`);

const listChanges = ({ root, folders }: RuleHistoryQuery, refs: readonly string[]): Promise<FileChange[]> =>
  listFileChanges(root, refs, toPathspecs(folders), MAX_COMMITS);

/** Like `listChanges`, but skips the file contents that a partial clone hasn't downloaded. */
async function listPresentChanges(query: RuleHistoryQuery, refs: readonly string[]): Promise<FileChange[]> {
  const missingBlobs = await listMissingBlobs(query.root, refs, toPathspecs(query.folders));
  return (await listChanges(query, refs)).filter(([blob]) => !missingBlobs.has(blob));
}

/** Lists the rule files of one commit. This is also the fallback for a partial clone that lacks older trees. */
async function listTipFiles(
  { root, folders }: RuleHistoryQuery,
  [ref = 'HEAD']: readonly string[],
): Promise<FileChange[]> {
  const files = await listCommittedFiles(root, ref, folders);
  return files.filter(({ isRegular }) => isRegular).map(({ blob, file }) => [blob, file, ref]);
}

async function readHistory(
  { root, folders, ruleIds }: RuleHistoryQuery,
  fileChanges: readonly FileChange[],
): Promise<RuleHistory> {
  const changes = [];
  for (const [blob, file, commit] of fileChanges) {
    const folder = folders.find((candidate) => file.startsWith(`${candidate}/`)) ?? '.';
    const pathInFolder = path.posix.relative(`/${folder}`, `/${file}`);
    const ruleId = toRuleEntryId(getRuleNameFromPath(pathInFolder) ?? '', sha256Hex);
    if (ruleIds.has(ruleId)) changes.push({ ruleId, blob, commit, file, pathInFolder });
  }

  // Git gives a deleted file a blob ID of zeros.
  const blobIds = [...new Set(changes.map(({ blob }) => blob))].filter((blob) => !/^0+$/.test(blob));
  const bytesByBlobId = new Map<string | undefined, Uint8Array | undefined>();
  // The blobs arrive in the order of `blobIds`, so the size of the map is the index of the next one.
  for await (const content of readGitBlobs(root, blobIds, MAX_RULE_FILE_BYTES)) {
    bytesByBlobId.set(blobIds[bytesByBlobId.size], content.size > MAX_RULE_FILE_BYTES ? undefined : content.bytes);
  }

  const history = new Map<string, CommittedRule[]>();
  for (const { ruleId, blob, commit, ...location } of changes) {
    const bytes = bytesByBlobId.get(blob);
    const [rule] =
      bytes === undefined ? [] : parseRuleFolders([{ ...location, isLenient: true, read: () => bytes }]).rules;
    // A file that is invalid or too large doesn't delete its rule.
    if (rule === undefined && bytesByBlobId.has(blob)) continue;
    const content = rule === undefined ? formatDeletedRuleEntry(ruleId) : formatRuleEntry(rule);
    history.set(ruleId, [...(history.get(ruleId) ?? []), { commit, content, sha256: sha256Hex(content), rule }]);
  }
  return history;
}

/**
 * @param refs revisions in `git log` syntax
 * @returns undefined if Git isn't installed, or there is no repository or commit
 */
export async function readRuleHistory(
  query: RuleHistoryQuery,
  refs: readonly string[],
): Promise<RuleHistory | undefined> {
  if (findRepositoryRoot(query.root) === undefined) return undefined;
  const tryReading = (list: typeof listChanges): Promise<RuleHistory | undefined> =>
    list(query, refs)
      .then((changes) => readHistory(query, changes))
      .catch(onHubError(() => undefined));

  // A partial clone lacks old objects, so reading the full history may fail.
  const history = await tryReading(listChanges);
  const isCurrentBranch = refs.length === 1 && refs[0] === 'HEAD';
  if (history !== undefined || !isCurrentBranch) return history;
  return (await tryReading(listPresentChanges)) ?? tryReading(listTipFiles);
}

/**
 * Reads the valid rules of a branch's last commit.
 * @returns undefined if Git fails
 */
export const readRuleTip = (query: RuleHistoryQuery, ref: string): Promise<RuleHistory | undefined> =>
  listTipFiles(query, [ref])
    .then((files) => readHistory(query, files))
    .catch(onHubError(() => undefined));
