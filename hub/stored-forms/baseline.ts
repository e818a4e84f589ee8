/**
 * Finds out which files and records have changed between a mirror's baseline and the tip of its branch.
 *
 * Version 0.7.0 took each record (an ADR) apart into fields, and later versions publish it as a whole document. The
 * baseline is the point at which a mirror switched: a commit, and a sequence number in the hub's log. While its
 * `keepsText` is set, readers keep the old text of every file that hasn't changed since then. An operator ends that
 * with `ctx hub mirror --reread`. `legacy-entries.ts` decides this for each entry, from the facts that are gathered here.
 *
 * A "chain" is all versions of one entry in the hub's log. A "decision log" is a Markdown file with several records.
 */

import type { RecordName } from '../../core/documents/records/identity';
import { readRecords } from '../../core/documents/records/read-records';
import type { DecisionRecord } from '../../core/documents/records/record';
import { hasCommittedPath } from '../../core/machine/git/committed-files';
import { findCommitBefore, requireHead } from '../../core/machine/git/revisions';
import { parseMirrorMeta } from '../../core/model/entry/mirror-meta';
import type { Baseline } from '../data-dir/mirror-list';
import type { PlanRequest } from '../mirror/messages';
import { type Chain, findLegacyPath, formatLocation, type ProjectChains } from '../mirror/tip/tip';
import { TipFiles } from '../mirror/tip/tip-files';

export interface BaselineFacts {
  readonly baseline: Baseline;
  /** Whether a mirror had published anything before the baseline. */
  readonly wasMirrored: boolean;
  readonly isSameFile: (file: string) => boolean;
  /** In a decision log, a record can be unchanged although its file isn't. */
  readonly isSameRecord: (record: DecisionRecord) => boolean;
  /** Whether the baseline has the record, under any of its paths. */
  readonly hadRecord: (record: RecordName) => boolean;
}

/** Guesses the baseline's commit after a restore, from the time at which the mirror last published. */
async function estimateCommit(clone: string, { versions }: ProjectChains): Promise<string | undefined> {
  const time = versions.findLast((version) => parseMirrorMeta(version))?.received_at;
  if (time === undefined) return undefined;
  return findCommitBefore(clone, time);
}

/**
 * Finds the commit to compare the tip with. That is the baseline's commit, if the clone has it. A force-push may have
 * removed it, so the fallbacks are the last commit that was published, and then the tip itself.
 */
async function findCommit({ clone, settings, lastCommit }: PlanRequest, chains: ProjectChains): Promise<string> {
  const { baseline } = settings;
  const baselineCommit = baseline && (baseline.commit ?? (await estimateCommit(clone, chains)));
  for (const commit of [baselineCommit, lastCommit]) {
    if (commit !== undefined && (await hasCommittedPath(clone, commit, settings.folder))) return commit;
  }
  return requireHead(clone);
}

/** Whether readers have this entry as a record that a mirror of 0.7.0 took apart. */
const hasLegacyText = (chain: Chain): boolean =>
  parseMirrorMeta(chain.shown ?? {})?.isRecord === true && findLegacyPath(chain) !== undefined;

/**
 * Starts a baseline at the end of the hub's log.
 * @param isTakeover whether this mirror continues an earlier one of the project, such as another node's. If readers
 * still have texts of 0.7.0 from that one, they keep them.
 */
function createBaseline({ all: chains, versions }: ProjectChains, isTakeover: boolean): Baseline {
  const keepsText = isTakeover && chains.some(hasLegacyText);
  return { sequence: versions.at(-1)?.sequence ?? 0, keepsText };
}

export async function readBaseline(
  request: PlanRequest,
  tipFiles: TipFiles,
  records: readonly (DecisionRecord & RecordName)[],
  chains: ProjectChains,
): Promise<BaselineFacts> {
  const { clone, settings, lastCommit, reread = false } = request;
  const isTakeover = lastCommit !== undefined;
  const { sequence, keepsText } = settings.baseline ?? createBaseline(chains, isTakeover);
  const commit = await findCommit(request, chains);
  const earlierVersions = chains.versions.filter((version) => version.sequence <= sequence);

  const files = await TipFiles.open(clone, settings.folder, commit);
  const isSameFile = (file: string): boolean => files.exists(file) && files.getBlob(file) === tipFiles.getBlob(file);
  const listPaths = ({ path, formerPaths = [] }: RecordName): string[] => [path, ...formerPaths].filter(files.exists);

  // Only a record in a decision log has a nonempty `key`. If such a file has changed, its records are compared one by
  // one.
  const recordsToCompare = records.filter(({ path, key }) => key !== '' && !isSameFile(path));
  const decisionLogs = [...new Set(recordsToCompare.flatMap(listPaths))];
  const oldRecords = decisionLogs.length === 0 ? [] : (await readRecords(files, { folders: decisionLogs })).records;
  const oldDocuments = new Map(oldRecords.map((record) => [formatLocation(record), record.document]));

  return {
    baseline: { commit, sequence, keepsText: keepsText && !reread },
    wasMirrored: earlierVersions.some((version) => parseMirrorMeta(version)),
    isSameFile,
    isSameRecord: (record) => isSameFile(record.path) || oldDocuments.get(formatLocation(record)) === record.document,
    hadRecord: (record) =>
      listPaths(record).some(
        (path) => record.key === '' || isSameFile(path) || oldDocuments.has(formatLocation({ path, key: record.key })),
      ),
  };
}
