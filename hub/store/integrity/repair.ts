/**
 * Repairs a stopped hub's data. The repair is planned in a separate step to allow dry runs. No data is deleted, and all
 * gaps are recorded.
 */

import { HubError, onHubError } from '../../../core/base/errors';
import { shellQuote } from '../../../core/base/shell-quote';
import { COPY_INODE, isCopiedDirectory } from '../../data-dir/copied-directory';
import { type DataFiles, readHubId, writeHubId } from '../../data-dir/data-directory';
import type { Disk, DiskFile } from '../../data-dir/disk';
import {
  closeAfter,
  copyRange,
  createFile,
  readWholeFile,
  removeIfExists,
  writeFully,
} from '../../data-dir/durable-file';
import { DATA_FORMAT, type Gap, type Meta, readMeta, writeMeta } from '../../data-dir/meta-file';
import { type BadRegion, type LogScan, scanLog, type ScanOptions } from './find-corruption';
import { emptyLogEnd } from './hash-chain';
import { appendMissingNewline } from './interrupted-writes';

export interface RepairOptions extends Pick<ScanOptions, 'onProgress'> {
  readonly quarantine: boolean;
  readonly acceptGap: boolean;
  readonly rebuildMeta: boolean;
  readonly disk: Disk;
  readonly files: DataFiles;
  readonly now: Date;
}

export type RepairPlan = Awaited<ReturnType<typeof planRepair>>;

const createDataError = (message: string): HubError => new HubError('bad_data', message);

async function readExistingMeta({ disk, files, rebuildMeta }: RepairOptions): Promise<Meta | undefined> {
  // With --rebuild-meta, treat an unreadable meta.json as missing.
  const metaFile = await readMeta(disk, files).catch(rebuildMeta ? onHubError(() => undefined, 'bad_data') : undefined);
  if (metaFile !== undefined || rebuildMeta) return metaFile?.meta;
  throw createDataError(
    `${files.meta} is missing. Run: ctx hub repair --rebuild-meta --data-dir ${shellQuote(files.folder)}`,
  );
}

/**
 * Whether a region is an unacknowledged tail that the hub will truncate on its next start. A clean shutdown never
 * leaves an unacknowledged tail.
 */
function isTorn({ isAtEnd, lostRange, offset }: BadRegion, meta: Meta | undefined): boolean {
  const mayBeTorn = meta === undefined || (!meta.closed && offset >= meta.watermark.length);
  return isAtEnd && lostRange === undefined && mayBeTorn;
}

function checkAllowed({ files, quarantine, acceptGap }: RepairOptions, regions: readonly BadRegion[]): void {
  if (quarantine) return;
  for (const { lineNumber, offset, reason, length, lostRange } of regions) {
    const location = `${files.entries}: line ${lineNumber} at byte ${offset}: ${reason}.`;
    if (length > 0) throw createDataError(`${location} Use --quarantine to move it out of the log.`);
    if (lostRange !== undefined && !acceptGap)
      throw createDataError(`${location} Use --accept-gap to continue without the missing entries.`);
  }
}

type RepairScan = Pick<LogScan, 'regions' | 'head' | 'fileBytes'>;

async function scanForRepair(options: RepairOptions, hubId: string, meta: Meta | undefined): Promise<RepairScan> {
  const { disk, files, rebuildMeta } = options;
  if ((await disk.stat(files.entries)) !== undefined) return scanLog(disk, files, hubId, meta, options);
  if (!rebuildMeta) throw createDataError(`${files.entries} is missing. Restore it from a backup.`);
  return { regions: [], head: emptyLogEnd(hubId), fileBytes: 0 };
}

export async function planRepair(options: RepairOptions) {
  const { disk, files, now, quarantine, acceptGap, rebuildMeta } = options;
  const meta = await readExistingMeta(options);
  const storedHubId = await readHubId(disk, files);
  const hubId = storedHubId ?? meta?.hub_id;
  if (hubId === undefined) {
    throw createDataError(
      `${files.hubId} is missing, and no other file records the hub ID. Restore it from a backup, or import the entries into a new ` +
        `hub: ctx hub import ${shellQuote(files.entries)} --data-dir <dir>`,
    );
  }
  // Ignore a meta.json that belongs to another hub.
  const matchingMeta = meta?.hub_id === hubId ? meta : undefined;
  if (matchingMeta === undefined && !rebuildMeta) {
    throw createDataError(`${files.meta} belongs to another hub. Restore the correct file, or add --rebuild-meta.`);
  }

  const { regions, head, fileBytes } = await scanForRepair(options, hubId, matchingMeta);
  const { sequence, digest } = head;
  const tornTail = regions.find((region) => isTorn(region, matchingMeta));
  const corruptRegions = regions.filter((region) => region !== tornTail);
  checkAllowed(options, corruptRegions);

  const recorded_at = now.toISOString();
  const gaps: Gap[] = [];
  for (const { lostRange, nextSha256 } of corruptRegions)
    if (lostRange !== undefined) gaps.push({ ...lostRange, recorded_at, next_sha256: nextSha256 });
  const existingGaps = matchingMeta?.gaps ?? [];
  const lastAcknowledgedSequence = matchingMeta?.watermark.sequence ?? 0;
  // Check for acknowledged entries that are missing from the end of the log.
  const hasUnrecordedLoss =
    lastAcknowledgedSequence > sequence &&
    !corruptRegions.some(({ isAtEnd }) => isAtEnd) &&
    !existingGaps.some(({ first }) => first === sequence + 1);
  if (hasUnrecordedLoss) {
    if (!acceptGap && !rebuildMeta && !quarantine) {
      throw createDataError(
        `Entries are missing at the end of ${files.entries}. Use --accept-gap to continue without them.`,
      );
    }
    gaps.push({ first: sequence + 1, last: lastAcknowledgedSequence, recorded_at });
  }

  const removedBytes = regions.reduce((sum, { length }) => sum + length, 0);
  const newMeta: Meta = {
    format: matchingMeta?.format ?? DATA_FORMAT,
    hub_id: hubId,
    created_at: matchingMeta?.created_at ?? recorded_at,
    // If there is a torn tail, the log doesn't end at the watermark. The hub truncates the tail on its next start.
    closed: tornTail === undefined,
    watermark: { sequence, digest, length: fileBytes - removedBytes },
    gaps: mergeGaps([...existingGaps, ...gaps].sort((a, b) => a.first - b.first)),
  };
  const changesMeta = corruptRegions.length > 0 || gaps.length > 0 || rebuildMeta;
  return {
    hubId,
    restoresHubId: storedHubId === undefined,
    isCopy: await isCopiedDirectory(disk, files, matchingMeta),
    corruptRegions,
    gaps,
    meta: newMeta,
    changesMeta,
    fileBytes,
  };
}

function mergeGaps(gaps: readonly Gap[]): Gap[] {
  const mergedGaps: Gap[] = [];
  for (const gap of gaps) {
    const previousGap = mergedGaps.at(-1);
    if (previousGap?.last === gap.first - 1) mergedGaps[mergedGaps.length - 1] = { ...gap, first: previousGap.first };
    else mergedGaps.push(gap);
  }
  return mergedGaps;
}

/** Carries out the plan. After a crash, running the same repair again finishes the work. */
export async function applyRepair(options: RepairOptions, plan: RepairPlan): Promise<void> {
  const { disk, files } = options;
  await removeIfExists(disk, files.index);
  if (plan.restoresHubId) await writeHubId(disk, files, plan.hubId);
  if ((await disk.stat(files.entries)) === undefined) {
    await createFile(disk, files.entries, () => Promise.resolve());
    await disk.syncFolder(files.folder);
  }
  // The plan's offsets assume that the final newline is present.
  await closeAfter(await disk.open(files.entries, 'update'), (log) => appendMissingNewline(log, plan.fileBytes));
  if (plan.corruptRegions.some(({ length }) => length > 0)) await removeRegions(options, plan);
  if (!plan.changesMeta) return;
  // The repair may have replaced the log file. Record the file's inode, or the hub would mistake the file for a copy on
  // its next start. A real copy must still look like one.
  const log_inode = plan.isCopy ? COPY_INODE : (await disk.stat(files.entries))?.inode;
  await writeMeta(disk, files, { ...plan.meta, log_inode });
}

/** Saves the corrupt regions durably to the quarantine file, then rewrites the log without them. */
async function removeRegions(options: RepairOptions, { corruptRegions, fileBytes }: RepairPlan): Promise<void> {
  const { disk, files } = options;
  const temporaryFile = `${files.entries}.new`;
  await removeIfExists(disk, temporaryFile);

  await closeAfter(await disk.open(files.entries, 'read'), (log) =>
    createFile(disk, temporaryFile, async (copy) => {
      let readOffset = 0;
      let writeOffset = 0;
      for (const { offset, length } of [...corruptRegions, { offset: fileBytes, length: 0 }]) {
        await copyRange(log, readOffset, offset, copy, writeOffset);
        writeOffset += offset - readOffset;
        readOffset = offset + length;
      }
      await appendToQuarantine(options, log, corruptRegions);
    }),
  );

  await disk.syncFolder(files.folder);
  await disk.rename(temporaryFile, files.entries);
  await disk.syncFolder(files.folder);
}

/**
 * Appends the regions to the quarantine file. A header line gives each region's location and the reason it was removed.
 */
async function appendToQuarantine(
  { disk, files, now }: RepairOptions,
  log: DiskFile,
  corruptRegions: readonly BadRegion[],
): Promise<void> {
  await appendTo(disk, files.quarantine, async (quarantineFile, end) => {
    let writeOffset = end;
    for (const { offset, length, lineNumber: line, reason, lostRange } of corruptRegions) {
      if (length === 0) continue;
      const header = { quarantined_at: now.toISOString(), offset, length, line, reason, lost: lostRange };
      const headerBytes = Buffer.from(`${JSON.stringify(header)}\n`);
      await writeFully(quarantineFile, headerBytes, writeOffset);
      await copyRange(log, offset, offset + length, quarantineFile, writeOffset + headerBytes.length);
      writeOffset += headerBytes.length + length;
      await writeFully(quarantineFile, Buffer.from('\n'), writeOffset++);
    }
  });
}

/** Appends to a file, and rolls back on failure. */
async function appendTo(
  disk: Disk,
  filePath: string,
  write: (file: DiskFile, end: number) => Promise<void>,
): Promise<void> {
  const exists = (await disk.stat(filePath)) !== undefined;
  await closeAfter(await disk.open(filePath, exists ? 'update' : 'create'), async (file) => {
    const end = await file.size();
    try {
      await write(file, end);
      await file.sync();
    } catch (error) {
      await file.truncate(end).catch(() => undefined); // Report the first error. A partial copy is harmless.
      throw error;
    }
  });
}

// An operator can also move corrupt lines to the quarantine file manually. The hub then accepts the resulting gap on
// its next start.

/** Matches a header that the hub wrote: `{"quarantined_at":"…","offset":120,"length":80` or `{"accepted_at":"…"`. */
const QUARANTINE_HEADER = /^\{"(quarantined|accepted)_at":"[^"]*"(?:,"offset":\d+,"length":(\d+))?/;

/** Counts the manually quarantined lines that haven't been recorded as a gap yet. */
function countManuallyQuarantined(quarantineBytes: Buffer): number {
  let count = 0;
  for (let offset = 0; offset < quarantineBytes.length;) {
    const newlineIndex = quarantineBytes.indexOf('\n', offset);
    const end = newlineIndex === -1 ? quarantineBytes.length : newlineIndex;
    const [, event, length] = QUARANTINE_HEADER.exec(quarantineBytes.toString('utf8', offset, end)) ?? [];
    if (event === 'accepted') count = 0;
    else if (event === undefined && end > offset) count++;
    // Skip the region that follows a `quarantined` header, because the hub moved it there itself.
    offset = end + 1 + (event === 'quarantined' ? Number(length) + 1 : 0);
  }
  return count;
}

/**
 * Records a gap for manually quarantined lines.
 * @returns whether those lines were the only problem, in which case the log can now be opened
 */
export async function acceptManualQuarantine(
  options: Pick<RepairOptions, 'disk' | 'files' | 'now'> & { readonly warn: (message: string) => void },
): Promise<boolean> {
  const { disk, files, now, warn } = options;
  const movedCount = countManuallyQuarantined((await readWholeFile(disk, files.quarantine)) ?? Buffer.alloc(0));
  if (movedCount === 0) return false;

  const repairOptions = { disk, files, now, quarantine: false, acceptGap: true, rebuildMeta: false };
  const plan = await planRepair(repairOptions).catch(onHubError(() => undefined));
  if (plan === undefined) return false; // The log has other corruption, which startup reports.
  const lostCount = plan.gaps.reduce((sum, { first, last }) => sum + last - first + 1, 0);
  if (lostCount === 0 || lostCount > movedCount) return false;

  await applyRepair(repairOptions, plan);
  await appendTo(disk, files.quarantine, (file, end) =>
    writeFully(file, Buffer.from(`\n{"accepted_at":"${now.toISOString()}"}\n`), end),
  );

  const gapList = plan.gaps
    .map(({ first, last }) => (first === last ? String(first) : `${first} to ${last}`))
    .join(', ');
  warn(
    `${files.entries} is missing entries that were manually moved to ${files.quarantine}. Recorded a gap at ${gapList}.`,
  );
  return true;
}
