/** `ctx hub mirror`: adds, lists, updates and removes the repositories that the hub publishes itself. */
import type { Command } from 'commander';
import { ERROR_CODE_INFO, HubError, onHubError } from '../../core/base/errors';
import { HOUR_MS } from '../../core/base/units';
import { requireProjectName } from '../../core/client/project/project-name';
import { escapeLine } from '../../core/entry/untrusted-text';
import { requestLocalHub } from '../../core/machine/local-hub/control-client';
import { promptConfirm } from '../../core/machine/terminal/process-io';
import { parseBranchName, parseMirrorAddress, parseRepositoryPath } from '../mirror/address';
import type { MirrorStatus } from '../mirror/mirror-service';
import type { MirrorPreview, PreviewRequest } from '../mirror/preview';
import { addHubCommand, type CommandFlags, type CommandRun, type HubCommandContext } from './command-helpers';
import { formatMirror, formatPreview, toMirrorJson, toPreviewJson } from './mirror-text';

type MirrorFlags = CommandFlags<
  'project' | 'branch' | 'folder' | 'allow' | 'remove',
  'now' | 'resume' | 'reread' | 'yes' | 'dryRun' | 'findRecords'
> & { readonly records?: readonly string[] };
type MirrorRun = CommandRun<MirrorFlags>;

/** The hub limits each step of a pass, so this only ends the wait for a hub that is hung. */
const TIMEOUT_MS = HOUR_MS;

const request = async <T>({ dataDir, io }: MirrorRun, action: string, parameters: object = {}): Promise<T> =>
  (await requestLocalHub(dataDir, `mirror_${action}`, parameters, TIMEOUT_MS, io.signal)) as T;

const requestMirrors = async (run: MirrorRun, action: string, parameters?: object): Promise<readonly MirrorStatus[]> =>
  (await request<{ readonly mirrors: readonly MirrorStatus[] }>(run, action, parameters)).mirrors;

async function requestPreview(run: MirrorRun, source: PreviewRequest): Promise<MirrorPreview> {
  const preview = await request<MirrorPreview>(run, 'preview', source);
  if (source.reread !== true || preview.baseline !== undefined) return preview;
  throw new HubError('config', 'The hub still runs an older version of ctx. Restart it, and try again.');
}

const NO_MIRRORS = 'No repository is mirrored. To add one: ctx hub mirror <url>';

function printMirrors(run: MirrorRun, mirrors: readonly MirrorStatus[], isUpdate: boolean): void {
  const text = mirrors.map((mirror) => formatMirror(mirror, isUpdate)).join('\n');
  run.printResult('hub_mirrors', { mirrors: mirrors.map(toMirrorJson) }, text || `${NO_MIRRORS}\n`);
  const { failure } = mirrors.find((mirror) => mirror.failure !== undefined) ?? {};
  if (isUpdate && failure !== undefined) run.exit.code = ERROR_CODE_INFO[failure.code].exit;
}

/** Shows what a mirror would do, asks, and adds it. @returns nothing in a dry run */
async function addMirror(run: MirrorRun, source: PreviewRequest): Promise<readonly MirrorStatus[]> {
  const { io, flags } = run;
  if (io.stderrIsTty) io.stderr('Fetching the repository…\n');
  const preview = await requestPreview(run, source);
  const isReread = source.reread === true;
  if (flags.dryRun === true) {
    run.printResult('hub_mirror_preview', toPreviewJson(preview), formatPreview(preview, isReread));
    return [];
  }
  const giveUp = async (error: HubError): Promise<never> => {
    await request(run, 'discard', source);
    throw error;
  };
  // A mistyped folder would look like a repository without records.
  const missing = preview.problems.find(({ file }) => flags.records !== undefined && source.records?.includes(file));
  if (missing !== undefined)
    return giveUp(new HubError('bad_data', escapeLine(`${missing.file}: ${missing.message} Nothing was changed.`)));
  io.stderr(formatPreview(preview, isReread));
  if (flags.yes !== true && !io.stdinIsTty)
    throw new HubError(
      'usage',
      `Nothing was changed. To ${isReread ? 'reread' : 'add'} the mirror without a prompt, pass --yes.`,
    );
  if (flags.yes !== true && !(await promptConfirm(`${isReread ? 'Publish this' : 'Mirror it'}? [y/N] `, io.signal)))
    return giveUp(new HubError('usage', 'Nothing was changed.'));
  return requestMirrors(run, 'add', preview.settings);
}

async function runAdd(run: MirrorRun, address: string): Promise<void> {
  const { project, branch, folder = '', dryRun, findRecords, reread } = run.flags;
  const records = findRecords === true ? [] : run.flags.records;
  const root = parseRepositoryPath(folder, '--folder');
  const mirrors = await addMirror(run, {
    url: parseMirrorAddress(address, run.io.cwd),
    folder: root,
    reread,
    project: project === undefined ? undefined : requireProjectName(project),
    branch: branch === undefined ? undefined : parseBranchName(branch),
    // People also give the path from the repository's root.
    records: records
      ?.map((text) => parseRepositoryPath(text, '--records'))
      .map((file) => (root !== '' && file.startsWith(`${root}/`) ? file.slice(root.length + 1) : file)),
  });
  if (dryRun !== true) printMirrors(run, mirrors, true);
}

async function runResume(run: MirrorRun): Promise<void> {
  const paused = (await requestMirrors(run, 'list')).filter(({ state }) => state === 'paused');
  if (paused.length === 0) throw new HubError('usage', 'No mirror is paused.');
  const mirrors: MirrorStatus[] = [];
  for (const mirror of paused) {
    // One repository that is gone must not keep the others paused.
    const keepPaused = ({ code, problem, advice }: HubError) => [{ ...mirror, failure: { code, problem, advice } }];
    if (mirror.settings) mirrors.push(...(await addMirror(run, mirror.settings).catch(onHubError(keepPaused))));
  }
  printMirrors(run, mirrors, true);
}

async function listMirrorsToReread(run: MirrorRun): Promise<readonly MirrorStatus[]> {
  const name = run.flags.project === undefined ? undefined : requireProjectName(run.flags.project);
  const mirrors = (await requestMirrors(run, 'list')).filter(({ project }) => project === (name ?? project));
  if (mirrors.length === 0)
    throw new HubError(
      'usage',
      name === undefined ? NO_MIRRORS : `${name} isn't mirrored. To list the mirrors: ctx hub mirror`,
    );
  if (mirrors.every(({ state }) => state === 'elsewhere'))
    throw new HubError('config', 'Nothing was changed. Run this command on the node where the mirror was added.');
  return mirrors;
}

async function runReread(run: MirrorRun): Promise<void> {
  const mirrors: MirrorStatus[] = [];
  const previews: MirrorPreview[] = [];
  for (const { project, state, settings, lastPass } of await listMirrorsToReread(run)) {
    // One repository that is gone, or one preview that is declined, must not stop the others.
    const skip = ({ code, message }: HubError): [] => {
      run.io.stderr(`ctx: ${project}: ${escapeLine(message)}\n`);
      run.exit.code = ERROR_CODE_INFO[code].exit;
      return [];
    };
    const source = settings && { ...settings, reread: true };
    if (source === undefined) run.io.stderr(`${project} is mirrored by another node. Reread it there.\n`);
    else if (state === 'paused')
      skip(new HubError('config', 'The mirror is paused. First run: ctx hub mirror --resume'));
    else if (lastPass?.baseline?.keepsText === false) run.io.stderr(`${project} has nothing to reread.\n`);
    else if (run.flags.dryRun === true)
      previews.push(...[await requestPreview(run, source).catch(onHubError(skip))].flat());
    else mirrors.push(...(await addMirror(run, source).catch(onHubError(skip))));
  }
  if (run.flags.dryRun === true) {
    const text = previews.map((preview) => formatPreview(preview, true)).join('\n');
    run.printResult('hub_mirror_previews', { previews: previews.map(toPreviewJson) }, text);
  } else if (mirrors.length > 0) printMirrors(run, mirrors, true);
  else run.printResult('hub_mirrors', { mirrors: [] }, '');
}

async function runAllow(run: MirrorRun, name: string): Promise<void> {
  const heldEntries = (await requestMirrors(run, 'list')).flatMap(({ project, lastPass }) =>
    run.flags.project === undefined || requireProjectName(run.flags.project) === project
      ? (lastPass?.held.map((held) => ({ ...held, project })) ?? [])
      : [],
  );
  const exactMatches = heldEntries.filter(({ project, id, file }) => [id, `${project}/${id}`, file].includes(name));
  const matches = exactMatches.length > 0 ? exactMatches : heldEntries.filter(({ id }) => name && id.startsWith(name));
  const [held] = matches;
  if (held === undefined)
    throw new HubError(
      'usage',
      `No mirror holds back "${escapeLine(name)}". To list what is held back: ctx hub mirror`,
    );
  if (matches.length > 1) {
    const names = matches.map(({ project, id }) => `${project}/${id}`).join(', ');
    throw new HubError('usage', `"${escapeLine(name)}" matches several entries. Use one of: ${names}`);
  }
  const mirrors = await requestMirrors(run, 'allow', held);
  printMirrors(run, mirrors, true);
  if (!mirrors.some(({ lastPass, failure }) => !failure && lastPass?.held.some(({ id }) => id === held.id))) return;
  run.io.stderr(`ctx: ${held.id} has changed since it was held back. Check the new text, and allow it again.\n`);
  run.exit.code = ERROR_CODE_INFO.bad_data.exit;
}

async function runRemove(run: MirrorRun, name: string): Promise<void> {
  const project = requireProjectName(name);
  const { removed } = await request<{ readonly removed: boolean }>(run, 'remove', { project });
  if (!removed) throw new HubError('usage', `${project} isn't mirrored. To list the mirrors: ctx hub mirror`);
  // The log doesn't record the removal, so readers can't tell.
  const text = `Stopped mirroring ${project}. Its entries stay, drafts stay drafts, and people share as before.
Readers still hide its drafts after 30 days, and VS Code doesn't offer Accept for them. Use "ctx accept" instead.\n`;
  run.printResult('hub_mirror_removed', { project }, text);
}

async function runList(run: MirrorRun): Promise<void> {
  printMirrors(run, await requestMirrors(run, 'list'), false);
}

async function runNow(run: MirrorRun): Promise<void> {
  const mirrors = await requestMirrors(run, 'update');
  if (mirrors.length === 0) throw new HubError('usage', NO_MIRRORS);
  printMirrors(run, mirrors, true);
  if (mirrors.some(({ state }) => state !== 'elsewhere')) return;
  run.io.stderr('ctx: Nothing was updated. Run this command on the node where the mirrors were added.\n');
  run.exit.code = ERROR_CODE_INFO.config.exit;
}

function checkFlags(flags: MirrorFlags, address: string | undefined): void {
  const { now, resume, reread, allow, remove, project, branch, folder, records, findRecords, dryRun } = flags;
  if (records !== undefined && findRecords === true)
    throw new HubError('usage', 'Use only one of --records and --find-records.');
  if ([address ?? reread, now, resume, allow, remove].filter((value) => value !== undefined).length > 1)
    throw new HubError('usage', 'Use only one of an address, --now, --allow, --remove, --reread and --resume.');
  const settings = [
    (allow ?? reread) === undefined ? project : undefined,
    reread === undefined ? dryRun : undefined,
    branch,
    folder,
    records,
    findRecords,
  ];
  if (address === undefined && settings.some((value) => value !== undefined))
    throw new HubError(
      'usage',
      "--project, --branch, --folder, --records, --find-records and --dry-run need the repository's address.",
    );
}

async function runMirror(run: MirrorRun, address?: string): Promise<void> {
  const { now, resume, reread, allow, remove } = run.flags;
  checkFlags(run.flags, address);
  if (address !== undefined) return runAdd(run, address);
  if (allow !== undefined) return runAllow(run, allow);
  if (remove !== undefined) return runRemove(run, remove);
  if (reread === true) return runReread(run);
  if (resume === true) return runResume(run);
  return now === true ? runNow(run) : runList(run);
}

const HELP = `
The hub fetches the branch about once a minute, and publishes its entries, rules
and ADRs. Anything else that people share in the project is a draft. Run this on
the hub's machine, whose Git credentials it uses. Without arguments, it lists
the mirrors. To change a mirror's options, add it again.

Examples:
  $ ctx hub mirror git@github.com:acme/shop.git
  $ ctx hub mirror git@github.com:acme/mono.git --folder services/api
  $ ctx hub mirror --now
  $ ctx hub mirror --remove shop
`;

export function addMirrorCommand(hub: Command, context: HubCommandContext): void {
  addHubCommand<MirrorFlags>(hub, context, 'mirror', 'Publish what is merged in a repository', HELP, runMirror)
    .argument('[url]', 'Address of the Git repository to mirror')
    .option('--project <name>', 'Project name (default: the one its clones use)')
    .option('--branch <name>', 'Branch to follow (default: the default branch)')
    .option('--folder <path>', "The project's folder in a monorepo")
    .option(
      '--records <path>',
      'ADR folder to read instead of the usual ones (repeatable)',
      (file: string, files: readonly string[] | undefined) => [...(files ?? []), file],
    )
    .option('--find-records', 'Read the usual ADR folders again, after --records')
    .option('--dry-run', 'Only show what the mirror would do')
    .option('--yes', "Don't ask for confirmation")
    .option('--now', 'Update all mirrors, wait, and fail if one fails')
    .option('--allow <id>', 'Publish an entry that is held back')
    .option('--remove <project>', 'Stop mirroring a project. Its entries stay')
    .option('--reread', 'Convert the ADRs that an older ctx published')
    .option('--resume', 'Resume the mirrors that a restore has paused');
}
