/** `ctx hub verify` checks the data of a hub; `ctx hub repair` removes damage, and says what was lost. */
import type { Command } from 'commander';
import { HubError } from '../../core/base/errors';
import { findLocalHub } from '../../core/machine/local-hub/control-client';
import { pluralize } from '../../core/base/units';
import { assertNotClusterNode } from '../cluster/node-data';
import { dataFiles } from '../data-dir/data-directory';
import { nodeDisk } from '../data-dir/disk';
import { inspectDataDirectory, type Inspection, formatSequenceRange } from '../store/integrity/diagnose';
import { applyRepair, planRepair, type RepairOptions, type RepairPlan } from '../store/integrity/repair';
import type { BadRegion } from '../store/integrity/find-corruption';
import { resumeRedaction } from '../store/redaction';
import { addHubCommand, type HubCommandContext, type CommandFlags, type CommandRun } from './command-helpers';

const regionJson = ({ offset, length, lineNumber, lines, reason, lost }: BadRegion): object => ({
  offset,
  length,
  line: lineNumber,
  lines,
  reason,
  lost,
});

/** A running hub may move the end of the log and the watermark during a check. The next check is then correct. */
const LOOKS = 3;

async function verify({ io, dataDir, answer, progress }: CommandRun): Promise<void> {
  const look = (): Promise<Inspection> =>
    progress('Verifying', `${dataDir} cannot be read`, (onProgress) =>
      inspectDataDirectory({ disk: nodeDisk, folder: dataDir, onProgress }),
    );
  let found = await look();
  for (let looks = 1; looks < LOOKS && found.faults.length > 0; looks++) {
    if ((await findLocalHub(dataDir)).kind !== 'running') break;
    found = await look();
  }
  const { examined, meta, files, faults, regions } = found;
  const { state, end, fileBytes } = examined;
  const members = {
    sound: faults.length === 0,
    state: state.kind,
    hub_id: meta.hub_id,
    entries: end.lines,
    bytes: fileBytes,
    sequence: end.sequence,
    gaps: meta.gaps.map(({ first, last }) => ({ first, last })),
    bad_regions: regions.map(regionJson),
    faults,
  };
  const gaps = meta.gaps.map(({ first, last }) => (first === last ? String(first) : `${first}-${last}`));
  const known = gaps.length === 0 ? '' : ` Sequences that were lost earlier: ${gaps.join(', ')}.`;
  const sound = `${files.folder}: sound, ${pluralize(end.lines, 'entry', 'entries')} in ${fileBytes} bytes.${known}\n`;
  answer('hub_verify', members, faults.length === 0 ? sound : '');
  if (state.kind === 'torn') {
    const { offset } = state.bad;
    const torn = `${files.entries} ends with ${pluralize(fileBytes - offset, 'byte')} at byte ${offset} that were never acknowledged`;
    const why = 'a write in progress, or one that a crash interrupted. The next start removes them and keeps a copy.';
    io.stderr(`${torn}: ${why}\n`);
  }
  if (faults.length === 0) return;
  // Only for damage that a repair can fix. It does not change clients.json.
  const mode = regions.length > 0 ? '--quarantine' : state.kind === 'mismatch' ? '--rebuild-meta' : undefined;
  const repairing = `\nTo see what a repair would do: ctx hub repair ${mode ?? ''} --dry-run --data-dir ${files.folder}`;
  throw new HubError('bad_data', `${faults.join('\nctx: ')}${mode === undefined ? '' : repairing}`);
}

const VERIFY_HELP = `
Exit codes: 0 sound, 65 damaged, 74 cannot be read.

Example:
  $ ctx hub verify --data-dir /srv/ctx
`;

function regionText({ lineNumber, offset, length, lines, reason, lost, nextIsProven }: BadRegion): string {
  const what =
    length === 0
      ? `before line ${lineNumber} at byte ${offset} lines are missing`
      : `line ${lineNumber} at byte ${offset}, ${pluralize(lines, 'line')}, ${pluralize(length, 'byte')} (${reason})`;
  const gone = lost === undefined ? 'nothing is lost' : `${formatSequenceRange(lost)} lost`;
  const doubt = nextIsProven ? '' : '; nothing can prove that the line after it is genuine, but it is kept';
  return `  ${what}: ${gone}${doubt}\n`;
}

function planText({ files }: RepairOptions, { moved, gaps, meta, changesMeta }: RepairPlan, dryRun: boolean): string {
  if (moved.length === 0 && gaps.length === 0 && !changesMeta) return `${files.folder}: nothing to repair.\n`;
  const end = gaps.filter((gap) => !moved.some((region) => region.lost?.first === gap.first));
  const lines = [
    ...moved.map(regionText),
    ...end.map((gap) => `  at the end of the log: ${formatSequenceRange(gap)} lost\n`),
  ];
  const verb = dryRun ? 'would be ' : '';
  const bytes = moved.reduce((sum, region) => sum + region.length, 0);
  if (bytes > 0) lines.push(`${pluralize(bytes, 'byte')} ${verb}moved to ${files.quarantine}\n`);
  if (gaps.length > 0) lines.push(`${pluralize(gaps.length, 'gap')} ${verb}recorded in ${files.meta}\n`);
  const { sequence, length } = meta.watermark;
  if (changesMeta) lines.push(`${files.meta} ${verb}written: the log ends at sequence ${sequence}, byte ${length}\n`);
  return lines.join('');
}

type RepairFlags = CommandFlags<never, 'quarantine' | 'acceptGap' | 'rebuildMeta' | 'dryRun'>;

async function repair({ io, flags, dataDir, answer, locked, progress }: CommandRun<RepairFlags>): Promise<void> {
  const { quarantine = false, acceptGap = false, rebuildMeta = false, dryRun = false } = flags;
  if (!quarantine && !acceptGap && !rebuildMeta) {
    throw new HubError(
      'usage',
      'Choose --quarantine, --accept-gap or --rebuild-meta (add --dry-run to see the result first).',
    );
  }
  await locked(async () => {
    const files = dataFiles(dataDir);
    const trouble = `${dataDir} is not repaired yet; nothing is lost, and the same command can finish it`;
    const { options, plan } = await progress('Reading the log', trouble, async (onProgress) => {
      const modes = { quarantine, acceptGap, rebuildMeta };
      const options: RepairOptions = { ...modes, disk: nodeDisk, files, now: new Date(), onProgress };
      if (!dryRun) {
        await assertNotClusterNode(nodeDisk, dataDir, REPLACE_NODE);
        // Finish this first, because the repair may move lines, and then the half-blank texts could not be found.
        await resumeRedaction(nodeDisk, files);
      }
      const plan = await planRepair(options);
      if (!dryRun) await applyRepair(options, plan);
      return { options, plan };
    });
    const members = {
      dry_run: dryRun,
      hub_id: plan.hubId,
      moved: plan.moved.filter((region) => region.length > 0).map(regionJson),
      gaps: plan.gaps.map(({ first, last }) => ({ first, last })),
      meta_written: plan.changesMeta,
    };
    answer('hub_repair', members, planText(options, plan, dryRun));
    io.stderr(
      dryRun ? 'Nothing was changed (--dry-run).\n' : `Now start the hub: ctx hub start --data-dir ${dataDir}\n`,
    );
  });
}

/** All nodes have the same log. Removing lines from one would make it differ from the others. */
const REPLACE_NODE =
  'Its log must stay the same as on the others. Replace the node: remove it (ctx hub peer remove), empty its data directory, ' +
  'and add it again (ctx hub peer add). To keep entries that no other node has, import them into a new hub: ctx hub import <its entries.jsonl>';

const REPAIR_HELP = `
Examples:
  $ ctx hub repair --quarantine --dry-run   shows what would be moved and lost
  $ ctx hub repair --quarantine             moves bad lines to entries.jsonl.quarantine
  $ ctx hub repair --accept-gap             accepts that lines were removed by hand
  $ ctx hub repair --rebuild-meta           rebuilds meta.json from entries.jsonl and hub.id
`;

export function addRepairCommands(hub: Command, context: HubCommandContext): void {
  const what = 'check everything that the hub has stored, without changing it';
  addHubCommand(hub, context, 'verify', what, VERIFY_HELP, verify);
  addHubCommand(hub, context, 'repair', 'repair the data of a stopped hub, and say what was lost', REPAIR_HELP, repair)
    .option('--quarantine', 'move bad lines to entries.jsonl.quarantine and record the gap')
    .option('--accept-gap', 'record that entries are missing')
    .option('--rebuild-meta', 'rebuild meta.json from entries.jsonl and hub.id')
    .option('--dry-run', 'only show what would be done');
}
