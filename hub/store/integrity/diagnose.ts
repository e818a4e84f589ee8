/**
 * Read-only diagnosis of a log or a whole data directory.
 *
 * The "watermark" is a position in the log that `meta.json` stores, up to which the log is known to be on disk. A
 * "torn" write is one that a crash cut short, before any client was told that it had succeeded.
 */

import { HubError, onHubError } from '../../../core/base/errors';
import { checkClients } from '../../data-dir/clients-file';
import { dataFiles, type DataFiles } from '../../data-dir/data-directory';
import type { Disk } from '../../data-dir/disk';
import { findIdentityMismatch, type Meta, requireMeta } from '../../data-dir/meta-file';
import { type BadLine, type BadRegion, type LogScan, scanLog, type ScanOptions } from './find-corruption';
import { toWatermark } from './hash-chain';
import { MISSING_NEWLINE } from './read-chunks';

type LogState =
  | { readonly kind: 'sound' }
  /** The log ends in a torn write. Nothing from `badLine` onward was acknowledged. */
  | { readonly kind: 'torn'; readonly badLine: BadLine }
  | { readonly kind: 'damaged'; readonly badLine: BadLine }
  /**
   * The log and meta.json come from different points in time or different hubs. `endsMidLine` is true if the log ends
   * mid-line.
   */
  | { readonly kind: 'mismatch'; readonly reason: string; readonly endsMidLine: boolean };

export type LogExamination = LogScan & { readonly state: LogState };

export async function examineLog(
  disk: Disk,
  files: DataFiles,
  meta: Meta,
  options: ScanOptions,
): Promise<LogExamination> {
  const scan = await scanLog(disk, files, meta.hub_id, meta, options);
  return { ...scan, state: classifyLog(scan, meta) };
}

/**
 * Decides whether a bad line is damage or just a torn write, and whether the log matches meta.json. It is damage if the
 * line was acknowledged: it lies before the watermark, the hub shut down cleanly, or a later batch follows it.
 */
function classifyLog(
  { firstBadLine: badLine, end, fileBytes, hasLaterBatch, hasSeenWatermark }: LogScan,
  meta: Meta,
): LogState {
  const { watermark, closed: isClosed } = meta;
  const createMismatch = (reason: string): LogState => ({
    kind: 'mismatch',
    reason,
    endsMidLine: badLine !== undefined,
  });

  const isTruncated = fileBytes < watermark.length;
  const expectedLength = isClosed ? Infinity : watermark.length;
  // If the file is too short, report the truncation rather than the incomplete last line.
  const remainingLength = badLine?.reason === MISSING_NEWLINE ? 0 : fileBytes;
  const durableLength = isTruncated ? remainingLength : expectedLength;
  if (badLine !== undefined && (hasLaterBatch || badLine.offset < durableLength)) return { kind: 'damaged', badLine };

  const extraEntries = end.sequence - watermark.sequence;
  const extraBytes = fileBytes - watermark.length;
  if (isTruncated)
    return createMismatch(`entries.jsonl is behind meta.json by ${-extraEntries} entries (${-extraBytes} bytes)`);
  if (!hasSeenWatermark) {
    const watermarkText = `sequence ${watermark.sequence} with digest ${watermark.digest} at byte ${watermark.length}`;
    return createMismatch(
      `entries.jsonl and meta.json have different histories: meta.json records ${watermarkText}, which is not in entries.jsonl`,
    );
  }
  if (isClosed && extraBytes > 0)
    return createMismatch(`meta.json is behind entries.jsonl by ${extraEntries} entries (${extraBytes} bytes)`);
  return badLine === undefined ? { kind: 'sound' } : { kind: 'torn', badLine };
}

export const formatSequenceRange = ({ first, last }: NonNullable<BadRegion['lostRange']>): string =>
  first === last ? `sequence ${first}` : `sequences ${first} to ${last}`;

function formatRegion(
  files: DataFiles,
  { lineNumber, offset, length, lineCount, reason, lostRange }: BadRegion,
): string {
  const extent =
    length === 0 ? 'lines are missing' : `${lineCount} bad ${lineCount === 1 ? 'line' : 'lines'} (${length} bytes)`;
  const loss = lostRange === undefined ? 'no entries' : formatSequenceRange(lostRange);
  return `${files.entries}: line ${lineNumber} at byte ${offset}: ${reason}; ${extent}, ${loss} lost`;
}

export type Inspection = Awaited<ReturnType<typeof inspectDataDirectory>>;
type InspectOptions = { readonly disk: Disk; readonly folder: string } & Pick<ScanOptions, 'onProgress'>;

/** Checks a data directory. A torn tail isn't an error, but does appear in `regions`. */
export async function inspectDataDirectory({ disk, folder, onProgress }: InspectOptions) {
  const files = dataFiles(folder);
  const meta = await requireMeta(disk, files);
  const identityMismatch = await findIdentityMismatch(disk, files, meta);
  const problems: string[] = identityMismatch === undefined ? [] : [identityMismatch.message];
  await checkClients(disk, files).catch(onHubError(({ message }) => void problems.push(message)));
  if ((await disk.stat(files.entries)) === undefined) {
    throw new HubError('bad_data', `${files.entries} is missing. Restore it from a backup.`);
  }
  const examination = await examineLog(disk, files, meta, { onProgress });
  const { state, regions } = examination;
  if (state.kind === 'mismatch') problems.push(`${files.folder}: ${state.reason}`);
  if (state.kind === 'damaged') problems.push(...regions.map((region) => formatRegion(files, region)));
  return { files, meta, examination, regions, problems };
}

/**
 * Checks a data directory, and throws `bad_data` if it has any problem.
 * @param outcomeNote the last sentence of the error message
 * @returns the position where the valid lines end. A torn tail may follow that position.
 */
export async function requireIntact(options: InspectOptions, outcomeNote: string) {
  const { problems, meta, examination } = await inspectDataDirectory(options);
  if (problems.length > 0) throw new HubError('bad_data', `${problems.join('\nctx: ')}\n${outcomeNote}`);
  return { meta, end: toWatermark(examination.end) };
}
