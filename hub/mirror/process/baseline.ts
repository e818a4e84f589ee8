/**
 * Compares the tip with the mirror's baseline: the commit from which on it publishes each record as a whole document.
 * Before that, version 0.7.0 took records apart into fields. See `upgrade.ts`.
 */

import type { RecordName } from '../../../core/documents/records/identity';
import { readRecords } from '../../../core/documents/records/read-records';
import type { DecisionRecord } from '../../../core/documents/records/record';
import { hasCommittedPath } from '../../../core/machine/git/committed-files';
import { findCommitBefore, requireHead } from '../../../core/machine/git/revisions';
import { parseMirrorMeta } from '../../../core/model/entry/mirror-meta';
import type { Baseline } from '../../data-dir/mirror-list';
import type { PlanRequest } from '../messages';
import { findLegacyPath, formatLocation, type ProjectChains } from './tip';
import { TipFiles } from './tip-files';

export interface BaselineFacts {
  readonly baseline: Baseline;
  /** Whether a mirror had published anything before the baseline. */
  readonly wasMirrored: boolean;
  readonly isSameFile: (file: string) => boolean;
  /** In a log, a record can be unchanged although its file isn't. */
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

/** Finds the commit to compare with. If a force-push has removed the baseline's, a later one does as well. */
async function findCommit({ clone, settings, lastCommit }: PlanRequest, chains: ProjectChains): Promise<string> {
  const { baseline } = settings;
  const first = baseline && (baseline.commit ?? (await estimateCommit(clone, chains)));
  for (const commit of [first, lastCommit]) {
    if (commit !== undefined && (await hasCommittedPath(clone, commit, settings.folder))) return commit;
  }
  return requireHead(clone);
}

/** Starts a baseline at the end of the log. After a takeover, it keeps legacy texts if the other node still did. */
function createBaseline({ all, versions }: ProjectChains, isTakeover: boolean): Baseline {
  const keepsText =
    isTakeover &&
    all.some((chain) => parseMirrorMeta(chain.shown ?? {})?.isRecord && findLegacyPath(chain) !== undefined);
  return { sequence: versions.at(-1)?.sequence ?? 0, keepsText };
}

export async function readBaseline(
  request: PlanRequest,
  tipFiles: TipFiles,
  records: readonly (DecisionRecord & RecordName)[],
  chains: ProjectChains,
): Promise<BaselineFacts> {
  const { clone, settings, lastCommit, reread = false } = request;
  const { sequence, keepsText } = settings.baseline ?? createBaseline(chains, lastCommit !== undefined);
  const commit = await findCommit(request, chains);
  const earlierVersions = chains.versions.filter((version) => version.sequence <= sequence);

  const files = await TipFiles.open(clone, settings.folder, commit);
  const isSameFile = (file: string): boolean => files.exists(file) && files.getBlob(file) === tipFiles.getBlob(file);
  const listPaths = ({ path, formerPaths = [] }: RecordName): string[] => [path, ...formerPaths].filter(files.exists);

  // A decision log has several records, each with a key. If the file has changed, its records are compared one by one.
  const inChangedLogs = records.filter(({ path, key }) => key !== '' && !isSameFile(path));
  const logs = [...new Set(inChangedLogs.flatMap(listPaths))];
  const logged = logs.length === 0 ? [] : (await readRecords(files, { folders: logs })).records;
  const documents = new Map(logged.map((record) => [formatLocation(record), record.document]));

  return {
    baseline: { commit, sequence, keepsText: keepsText && !reread },
    wasMirrored: earlierVersions.some((version) => parseMirrorMeta(version)),
    isSameFile,
    isSameRecord: (record) => isSameFile(record.path) || documents.get(formatLocation(record)) === record.document,
    hadRecord: (record) =>
      listPaths(record).some(
        (path) => record.key === '' || isSameFile(path) || documents.has(formatLocation({ path, key: record.key })),
      ),
  };
}
