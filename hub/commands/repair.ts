/** `ctx hub verify` checks a hub's data. `ctx hub repair` removes corrupt data and reports what was lost. */

import type { Command } from 'commander';
import { HubError, onHubError } from '../../core/base/errors';
import { shellQuote } from '../../core/base/shell-quote';
import { pluralize } from '../../core/base/units';
import { findLocalHub, formatStartCommand } from '../../core/machine/local-hub/control-client';
import { assertNotClusterNode } from '../cluster/node-data';
import { dataFiles } from '../data-dir/data-directory';
import { nodeDisk } from '../data-dir/disk';
import { inspectDataDirectory, type Inspection, formatSequenceRange } from '../store/integrity/diagnose';
import type { BadRegion } from '../store/integrity/find-corruption';
import { applyRepair, planRepair, type RepairOptions, type RepairPlan } from '../store/integrity/repair';
import { resumeRedaction } from '../store/redaction';
import { addHubCommand, type HubCommandContext, type CommandFlags, type CommandRun } from './command-helpers';

const toRegionJson = ({ offset, length, lineNumber, lineCount, reason, lostRange }: BadRegion): object => ({
  offset,
  length,
  line: lineNumber,
  lines: lineCount,
  reason,
  lost: lostRange,
});

/** A running hub can advance the log and watermark during a check, so a failed check is retried. */
const MAX_ATTEMPTS = 3;

async function verify({ io, dataDir, printResult, withProgress }: CommandRun): Promise<void> {
  const inspect = (): Promise<Inspection> =>
    withProgress('Verifying', `${dataDir} cannot be read`, (onProgress) =>
      inspectDataDirectory({ disk: nodeDisk, folder: dataDir, onProgress }),
    );
  let inspection = await inspect();
  for (let attempts = 1; attempts < MAX_ATTEMPTS && inspection.problems.length > 0; attempts++) {
    if ((await findLocalHub(dataDir)).kind !== 'running') break;
    inspection = await inspect();
  }

  const { examination, meta, files, problems, regions } = inspection;
  const { state, end: logEnd, fileBytes } = examination;
  const fields = {
    sound: problems.length === 0,
    state: state.kind,
    hub_id: meta.hub_id,
    entries: logEnd.lines,
    bytes: fileBytes,
    sequence: logEnd.sequence,
    gaps: meta.gaps.map(({ first, last }) => ({ first, last })),
    bad_regions: regions.map(toRegionJson),
    faults: problems,
  };

  const gapLabels = meta.gaps.map(({ first, last }) => (first === last ? String(first) : `${first}-${last}`));
  const gapNote = gapLabels.length === 0 ? '' : ` Previously lost sequence numbers: ${gapLabels.join(', ')}.`;
  const intactMessage = `${files.folder}: intact, ${pluralize(logEnd.lines, 'entry', 'entries')} in ${fileBytes} bytes.${gapNote}\n`;
  printResult('hub_verify', fields, problems.length === 0 ? intactMessage : '');

  if (state.kind === 'torn') {
    const { offset } = state.badLine;
    const tornMessage = `${files.entries} ends with ${pluralize(fileBytes - offset, 'byte')} at byte ${offset} that were never acknowledged`;
    const explanation =
      'a write in progress, or one that a crash interrupted. The next start removes them and keeps a copy.';
    io.stderr(`${tornMessage}: ${explanation}\n`);
  }

  if (problems.length === 0) return;
  // Suggest a repair only for problems that a repair can fix. For example, a repair never changes clients.json.
  let mode: string | undefined;
  if (regions.length > 0) mode = '--quarantine';
  else if (state.kind === 'mismatch') mode = '--rebuild-meta';
  const repairHint = `\nTo see what a repair would do: ctx hub repair ${mode ?? ''} --dry-run --data-dir ${shellQuote(files.folder)}`;
  throw new HubError('bad_data', `${problems.join('\nctx: ')}${mode === undefined ? '' : repairHint}`);
}

const VERIFY_HELP = `
Exit codes:
  0   The data is intact
  65  The data is corrupt
  74  The data can't be read

Example:
  $ ctx hub verify --data-dir /srv/ctx
`;

function formatRegion({
  lineNumber,
  offset,
  length,
  lineCount,
  reason,
  lostRange,
  isNextLineVerified,
}: BadRegion): string {
  const location =
    length === 0
      ? `lines are missing before line ${lineNumber} at byte ${offset}`
      : `line ${lineNumber} at byte ${offset}, ${pluralize(lineCount, 'line')}, ${pluralize(length, 'byte')} (${reason})`;
  const lossNote = lostRange === undefined ? 'nothing is lost' : `${formatSequenceRange(lostRange)} lost`;
  const unverifiedNote = isNextLineVerified ? '' : "; the next line can't be verified, but is kept";
  return `  ${location}: ${lossNote}${unverifiedNote}\n`;
}

function formatPlan(
  { files }: RepairOptions,
  { corruptRegions, gaps, meta, changesMeta }: RepairPlan,
  dryRun: boolean,
): string {
  if (corruptRegions.length === 0 && gaps.length === 0 && !changesMeta) return `${files.folder}: nothing to repair.\n`;
  const trailingGaps = gaps.filter((gap) => !corruptRegions.some((region) => region.lostRange?.first === gap.first));
  const lines = [
    ...corruptRegions.map(formatRegion),
    ...trailingGaps.map((gap) => `  at the end of the log: ${formatSequenceRange(gap)} lost\n`),
  ];
  const verbPrefix = dryRun ? 'would be ' : '';
  const movedBytes = corruptRegions.reduce((sum, region) => sum + region.length, 0);
  if (movedBytes > 0) lines.push(`${pluralize(movedBytes, 'byte')} ${verbPrefix}moved to ${files.quarantine}\n`);
  if (gaps.length > 0) lines.push(`${pluralize(gaps.length, 'gap')} ${verbPrefix}recorded in ${files.meta}\n`);
  const { sequence, length } = meta.watermark;
  if (changesMeta)
    lines.push(`${files.meta} ${verbPrefix}written: the log ends at sequence ${sequence}, byte ${length}\n`);
  return lines.join('');
}

type RepairFlags = CommandFlags<never, 'quarantine' | 'acceptGap' | 'rebuildMeta' | 'dryRun'>;

/** A lost line may have been a hide. Repeat it now, in case the log is backed up or imported before the next start. */
async function recoverRepaired(run: CommandRun): Promise<void> {
  const warn = ({ message }: HubError): void =>
    run.io.stderr(`ctx: warning: a hide or a redaction that was lost is only repeated at the next start. ${message}\n`);
  await run.withEngine((engine) => run.recover(engine)).catch(onHubError(warn));
}

async function repair(run: CommandRun<RepairFlags>): Promise<void> {
  const { io, flags, dataDir, printResult, withLock, withProgress } = run;
  const { quarantine = false, acceptGap = false, rebuildMeta = false, dryRun = false } = flags;
  if (!quarantine && !acceptGap && !rebuildMeta) {
    throw new HubError(
      'usage',
      'Choose --quarantine, --accept-gap or --rebuild-meta (add --dry-run to see the result first).',
    );
  }
  await withLock(async () => {
    const files = dataFiles(dataDir);
    const failureMessage = `The repair of ${dataDir} didn't finish. Nothing was lost, and you can run the same command again`;
    const { options, plan } = await withProgress('Reading the log', failureMessage, async (onProgress) => {
      const modes = { quarantine, acceptGap, rebuildMeta };
      const options: RepairOptions = { ...modes, disk: nodeDisk, files, now: new Date(), onProgress };
      if (!dryRun) {
        await assertNotClusterNode(nodeDisk, dataDir, REPLACE_NODE_ADVICE);
        // Finish any interrupted redaction first. The repair may move lines, which would invalidate the redaction's
        // offsets.
        await resumeRedaction(nodeDisk, files);
      }
      const plan = await planRepair(options);
      if (!dryRun) await applyRepair(options, plan);
      return { options, plan };
    });

    const fields = {
      dry_run: dryRun,
      hub_id: plan.hubId,
      moved: plan.corruptRegions.filter((region) => region.length > 0).map(toRegionJson),
      gaps: plan.gaps.map(({ first, last }) => ({ first, last })),
      meta_written: plan.changesMeta,
    };
    printResult('hub_repair', fields, formatPlan(options, plan, dryRun));
    if (!dryRun && plan.gaps.length > 0) await recoverRepaired(run);
    io.stderr(dryRun ? 'Nothing was changed (--dry-run).\n' : `Now start the hub: ${formatStartCommand(dataDir)}\n`);
  });
}

/** Advice for cluster nodes, which can't be repaired in place because every node must have the same log. */
const REPLACE_NODE_ADVICE =
  'Its log must match the other nodes. Replace the node: remove it (ctx hub peer remove), empty its data directory, ' +
  'and add it again (ctx hub peer add). To keep entries that no other node has, import them into a new hub: ctx hub import <its entries.jsonl>';

const REPAIR_HELP = `
The hub must be stopped. The command reports which entries were lost.

Examples:
  $ ctx hub repair --quarantine --dry-run
  $ ctx hub repair --quarantine
  $ ctx hub repair --accept-gap
  $ ctx hub repair --rebuild-meta
`;

export function addRepairCommands(hub: Command, context: HubCommandContext): void {
  addHubCommand(hub, context, 'verify', "Check the hub's data for corruption", VERIFY_HELP, verify);
  addHubCommand(hub, context, 'repair', "Repair a stopped hub's data", REPAIR_HELP, repair)
    .option('--quarantine', 'Move corrupt lines to entries.jsonl.quarantine and record the gap')
    .option('--accept-gap', 'Record missing entries as lost (for example, if lines were deleted by hand)')
    .option('--rebuild-meta', 'Rebuild meta.json from entries.jsonl and hub.id')
    .option('--dry-run', 'Only show what would change');
}
