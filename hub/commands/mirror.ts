/** `ctx hub mirror`: adds, lists, updates and removes the repositories that the hub publishes itself. */

import type { Command } from 'commander';
import { ERROR_CODE_INFO, HubError, onHubError } from '../../core/base/errors';
import { pluralize } from '../../core/base/units';
import { requireProjectName } from '../../core/client/project/project-name';
import { collectValues } from '../../core/machine/command-line/program';
import { hasLogin, hideLogins, normalizeRemoteUrl } from '../../core/machine/git/remote-url';
import { escapeLine } from '../../core/model/entry/untrusted-text';
import { chooseWording } from '../../core/model/entry/wording';
import type { MirrorSettings } from '../data-dir/mirror-list';
import { changesGuidePaths } from '../mirror/added-guides';
import { parseBranchName, parseMirrorAddress, parseProjectPath, parseRepositoryPath } from '../mirror/address';
import type { MirrorStatus } from '../mirror/mirror-service';
import type { MirrorList } from '../mirror/organization/organization-actions';
import type { MirrorPreview, PreviewRequest } from '../mirror/preview';
import { confirm, addHubCommand, type CommandRun, type HubCommandContext } from './command-helpers';
import { runAllow } from './mirror-allow';
import { addOrganization, runOrganization, runRemoveOrganization } from './mirror-organization';
import {
  askAboutGuides,
  askAboutImages,
  type Extra,
  findStopped,
  type MirrorFlags,
  type MirrorRun,
  NO_MIRRORS,
  printMirrors,
  printPreview,
  request,
  requestMirrors,
} from './mirror-run';
import { formatPreview, toPreviewJson } from './mirror-text';
import { suggestSemanticSearch } from './model-progress';

const requestPreview = (run: MirrorRun, source: PreviewRequest): Promise<MirrorPreview> =>
  request(run, 'preview', source);

/** Builds a request that previews an existing mirror again. The hub keeps the mirror's other options. */
const toRepeatRequest = ({ url, folder, project }: MirrorSettings): PreviewRequest => ({
  url,
  folder,
  project,
  continues: true,
});

const createNotMirroredError = (project: string): HubError =>
  new HubError('usage', `${project} isn't mirrored. To list the projects and organizations: ctx hub mirror`);

const OTHER_NODE_ADVICE = 'Run this command on the node that runs the mirror.';

const createOtherNodeError = (): HubError => new HubError('config', `Nothing was changed. ${OTHER_NODE_ADVICE}`);

/**
 * Shows what a mirror would do, asks, and adds it.
 * @returns nothing in a dry run
 */
async function addMirror(run: MirrorRun, source: PreviewRequest): Promise<readonly MirrorStatus[]> {
  const { io, flags } = run;
  if (io.stderrIsTty) io.stderr('Fetching the repository…\n');
  const preview = await requestPreview(run, source);
  if (flags.guides === true) await suggestSemanticSearch(run.dataDir, io);

  // Format the preview. A dry run ends there.
  const isReread = source.reread === true;
  // Adding or dropping guides changes one setting, so don't announce that the mirror is replaced.
  const changesOnlyGuides =
    source.continues === true && (source.addGuides !== undefined || source.dropGuides !== undefined);
  const shownPreview = changesOnlyGuides ? { ...preview, replaces: undefined } : preview;
  const previewText = formatPreview(shownPreview, isReread, chooseWording(io));
  if (flags.dryRun === true) {
    run.printResult('hub_mirror_preview', toPreviewJson(preview), previewText);
    return [];
  }

  const giveUp = async (error: HubError): Promise<never> => {
    await request(run, 'discard', preview.settings);
    throw error;
  };
  // Fail if a folder from `--records` can't be read. Otherwise, a typo would look like a repository without records.
  const missing = preview.problems.find(({ file }) => flags.records !== undefined && source.records?.includes(file));
  if (missing !== undefined)
    return giveUp(new HubError('bad_data', escapeLine(`${missing.file}: ${missing.message} Nothing was changed.`)));

  printPreview(run, previewText);
  const mirrorVerb = preview.replaces === 'mirror' ? 'change' : 'add';
  const [question, verb] = isReread ? ['Publish this?', 'reread'] : ['Mirror it?', mirrorVerb];
  if (!(await confirm(run, question, `${verb} the mirror`)))
    return giveUp(new HubError('usage', 'Nothing was changed.'));

  // Ask about guides, and then about images, unless those are decided already.
  const { settings, guides: guideReport } = preview;
  let { guides, images } = settings;
  if (guides === undefined && guideReport?.isMoreThanReadme === true)
    guides = await askAboutGuides(run, pluralize(guideReport.count, 'guide'));
  if (images === undefined && guides === true) images = await askAboutImages(run, guideReport?.images?.count ?? 0);
  return requestMirrors(run, 'add', { ...settings, guides, images });
}

/** Parses an address and drops its user name, because the address is stored, and some hosts take a token there. */
function parseAddress({ io }: MirrorRun, text: string): string {
  const url = parseMirrorAddress(text, io.cwd);
  if (!hasLogin(url)) return url;
  io.stderr(
    "ctx: warning: left out the user name in the address, because it may be a token. Git's credential helper must provide it.\n",
  );
  return hideLogins(url);
}

/** Returns the folder from `--folder`. Without that option, a project that is already mirrored keeps its folder. */
async function chooseFolder(run: MirrorRun, project: string | undefined): Promise<string> {
  const { folder } = run.flags;
  if (folder !== undefined || project === undefined) return parseRepositoryPath(folder ?? '', '--folder');
  const mirror = (await requestMirrors(run, 'list')).find((status) => status.project === project);
  return mirror?.settings?.folder ?? mirror?.folder ?? '';
}

/** Stops publishing a project's guides or images. It needs no fetch, so it works while the code host is down. */
async function stopPublishing(run: MirrorRun, project: string, kind: Extra): Promise<readonly MirrorStatus[]> {
  await request(run, `stop_${kind}`, { project });
  run.io.stderr(`Stopped publishing the ${kind} of ${project}.\n`);
  return (await requestMirrors(run, 'list')).filter((mirror) => mirror.project === project);
}

async function runAdd(run: MirrorRun, address: string): Promise<void> {
  const { branch, dryRun, findRecords, reread, guides, addGuides, dropGuides, images } = run.flags;
  const stopped = findStopped(run.flags);
  const records = findRecords === true ? [] : run.flags.records;
  const url = parseAddress(run, address);
  const project = run.flags.project === undefined ? undefined : requireProjectName(run.flags.project);
  const root = await chooseFolder(run, project);

  // `--no-guides` and `--no-images` take effect at once. A preview follows only if something else changes too.
  if (stopped !== undefined && dryRun !== true) {
    const isNamedMirror = (mirror: MirrorStatus): boolean => {
      if (project !== undefined) return mirror.project === project;
      return mirror.settings?.folder === root && normalizeRemoteUrl(mirror.settings.url) === normalizeRemoteUrl(url);
    };
    const settings = (await requestMirrors(run, 'list')).find(isNamedMirror)?.settings;
    if (settings?.[stopped] === true) {
      const mirrors = await stopPublishing(run, settings.project, stopped);
      const hasSettings = [branch, records, reread].some((flag) => flag !== undefined);
      if (settings.url === url && settings.folder === root && !hasSettings) {
        printMirrors(run, { mirrors }, false);
        return;
      }
    }
  }

  const mirrors = await addMirror(run, {
    url,
    folder: root,
    reread,
    guides,
    addGuides,
    dropGuides,
    images,
    project,
    branch: branch === undefined ? undefined : parseBranchName(branch),
    records: records?.map((text) => parseProjectPath(text, root, '--records')),
  });
  if (dryRun !== true) printMirrors(run, { mirrors }, true);
}

/** Handles `--guides`, `--add-guides`, `--images` and their opposites for a mirror that is named by its project. */
async function runExtras(run: MirrorRun, name: string): Promise<void> {
  const { guides, addGuides, dropGuides, images, dryRun } = run.flags;
  const stopped = findStopped(run.flags);
  const project = requireProjectName(name);
  const mirror = (await requestMirrors(run, 'list')).find((status) => status.project === project);
  if (mirror === undefined) throw createNotMirroredError(project);
  if (mirror.settings === undefined) throw createOtherNodeError();

  if (stopped !== undefined) {
    const mirrors = await stopPublishing(run, project, stopped);
    if (guides !== true) {
      printMirrors(run, { mirrors }, false);
      return;
    }
  }

  if (mirror.state === 'paused' || mirror.state === 'archived')
    throw new HubError(
      'config',
      `Nothing was changed, because ${project} is ${mirror.state}. For details: ctx hub mirror`,
    );
  const source = { ...toRepeatRequest(mirror.settings), guides, addGuides, dropGuides, images };
  const mirrors = await addMirror(run, source);
  if (dryRun !== true) printMirrors(run, { mirrors }, true);
}

/** Reports a failure that doesn't stop the command. */
function skip({ io, exit }: MirrorRun, name: string, { code, message }: HubError): [] {
  io.stderr(`ctx: ${name}: ${escapeLine(message)}\n`);
  exit.code = ERROR_CODE_INFO[code].exit;
  return [];
}

async function runResume(run: MirrorRun): Promise<void> {
  const list = await request<MirrorList>(run, 'list');
  const pausedUrls = (list.organizations ?? [])
    .filter(({ state }) => state === 'paused')
    .map(({ organization }) => organization.url);

  // An organization resumes its own mirrors, with one preview.
  const paused = list.mirrors.filter(({ state, settings }) => {
    const { organization = '', pause } = settings?.member ?? {};
    return state === 'paused' && pause === undefined && !pausedUrls.includes(organization);
  });
  if (paused.length + pausedUrls.length === 0) throw new HubError('usage', 'No mirror is paused by a restore.');

  // One repository or organization that is gone must not keep the others paused.
  const mirrors: MirrorStatus[] = [];
  for (const url of pausedUrls) {
    const resuming = addOrganization(run, { url }).then((added) => added?.mirrors ?? []);
    mirrors.push(...(await resuming.catch(onHubError((error) => skip(run, url, error)))));
  }
  for (const mirror of paused) {
    const keepPaused = ({ code, problem, advice }: HubError) => [{ ...mirror, failure: { code, problem, advice } }];
    if (!mirror.settings) continue;
    const statuses = await addMirror(run, toRepeatRequest(mirror.settings)).catch(onHubError(keepPaused));
    mirrors.push(...statuses);
  }

  const { organizations = [] } = await request<MirrorList>(run, 'list');
  printMirrors(run, { mirrors, organizations }, true);
}

async function listMirrorsToReread(run: MirrorRun): Promise<readonly MirrorStatus[]> {
  const name = run.flags.project === undefined ? undefined : requireProjectName(run.flags.project);
  const mirrors = (await requestMirrors(run, 'list')).filter(({ project }) => name === undefined || project === name);
  if (mirrors.length === 0) throw name === undefined ? new HubError('usage', NO_MIRRORS) : createNotMirroredError(name);
  if (mirrors.every(({ state }) => state === 'elsewhere')) throw createOtherNodeError();
  return mirrors;
}

/** Returns the request that rereads a mirror. If the mirror is skipped, prints the reason and returns undefined. */
function prepareReread(run: MirrorRun, mirror: MirrorStatus): PreviewRequest | undefined {
  const { project, state, settings, lastPass } = mirror;
  if (state === 'archived') {
    run.io.stderr(`${project} is archived, so it isn't reread.\n`);
    return undefined;
  }
  if (settings === undefined) {
    run.io.stderr(`${project} is mirrored by another node. Reread it there.\n`);
    return undefined;
  }
  if (state === 'paused') {
    skip(run, project, new HubError('config', 'The mirror is paused. First run: ctx hub mirror --resume'));
    return undefined;
  }
  if (lastPass?.baseline.keepsText === false) {
    run.io.stderr(`${project} has nothing to reread.\n`);
    return undefined;
  }
  return { ...toRepeatRequest(settings), reread: true };
}

/** Handles `--reread`, which publishes the ADRs again that readers still have as an older ctx laid them out. */
async function runReread(run: MirrorRun): Promise<void> {
  const mirrors: MirrorStatus[] = [];
  const previews: MirrorPreview[] = [];
  for (const mirror of await listMirrorsToReread(run)) {
    const source = prepareReread(run, mirror);
    if (source === undefined) continue;

    // One repository that is gone, or one preview that is declined, must not stop the others.
    const skipMirror = onHubError((error) => skip(run, mirror.project, error));
    if (run.flags.dryRun === true)
      await requestPreview(run, source).then((preview) => previews.push(preview), skipMirror);
    else mirrors.push(...(await addMirror(run, source).catch(skipMirror)));
  }

  if (run.flags.dryRun === true) {
    const text = previews.map((preview) => formatPreview(preview, true, chooseWording(run.io))).join('\n');
    run.printResult('hub_mirror_previews', { previews: previews.map(toPreviewJson) }, text);
  } else if (mirrors.length > 0) printMirrors(run, { mirrors }, true);
  else run.printResult('hub_mirrors', { mirrors: [] }, '');
}

/**
 * Finds the project that a name or a repository's address refers to.
 * @returns undefined for an address that isn't mirrored
 */
async function findProject(run: MirrorRun, name: string): Promise<string | undefined> {
  if (!name.includes('/')) return requireProjectName(name);
  const projects = (await requestMirrors(run, 'list'))
    .filter(({ settings }) => settings !== undefined && normalizeRemoteUrl(settings.url) === normalizeRemoteUrl(name))
    .map(({ project }) => project);
  if (projects.length <= 1) return projects[0];
  throw new HubError('usage', `That repository has several projects. Name one of them: ${projects.join(', ')}`);
}

async function runArchive(run: MirrorRun, name: string): Promise<void> {
  const project = await findProject(run, name);
  if (project === undefined) throw createNotMirroredError('That address');
  const { archived } = await request<{ readonly archived: boolean }>(run, 'archive', { project });
  if (!archived) throw createNotMirroredError(project);
  const text = `Archived ${project}. Its entries stay, labeled as archived, and the hub no longer fetches it. To undo this, add the mirror again.\n`;
  run.printResult('hub_mirror_archived', { project }, text);
}

async function runRemove(run: MirrorRun, name: string): Promise<void> {
  const project = await findProject(run, name);
  if (project === undefined) return runRemoveOrganization(run, name);
  const { removed } = await request<{ readonly removed: boolean }>(run, 'remove', { project });
  if (!removed) throw createNotMirroredError(project);
  // The log doesn't record the removal, so readers can't tell.
  const text = `Stopped mirroring ${project}. Its entries stay, drafts stay drafts, and people share as before.
VS Code doesn't offer Accept for its drafts. Use "ctx accept" instead.\n`;
  run.printResult('hub_mirror_removed', { project }, text);
}

async function runList(run: MirrorRun): Promise<void> {
  printMirrors(run, await request<MirrorList>(run, 'list'), false);
}

async function runNow(run: MirrorRun): Promise<void> {
  const { mirrors, organizations = [] } = await request<MirrorList>(run, 'update');
  if (mirrors.length + organizations.length === 0) throw new HubError('usage', NO_MIRRORS);
  printMirrors(run, { mirrors, organizations }, true);

  const isAllElsewhere = organizations.length === 0 && mirrors.every(({ state }) => state === 'elsewhere');
  if (!isAllElsewhere) return;
  run.io.stderr(`ctx: Nothing was updated. ${OTHER_NODE_ADVICE}\n`);
  run.exit.code = ERROR_CODE_INFO.config.exit;
}

/** Counts the options that were given. */
const count = (...values: readonly unknown[]): number => values.filter((value) => value !== undefined).length;

function checkGuidePathFlags(flags: MirrorFlags, address: string | undefined): void {
  const { org, now, resume, reread, allow, archive, remove, project } = flags;
  if (count(address, project) === 0 || count(org, now, resume, reread, allow, archive, remove) > 0)
    throw new HubError(
      'usage',
      '--add-guides and --drop-guides are for one repository. Use them with its address, or with only --project.',
    );
  const stopped = findStopped(flags);
  if (stopped !== undefined)
    throw new HubError('usage', `Nothing was changed. Give --no-${stopped} a command of its own.`);
}

/** Rejects options that can't be combined. The command has many forms, and most options belong to only some. */
function checkFlags(flags: MirrorFlags, address: string | undefined): void {
  const { org, now, resume, reread, allow, archive, remove, project, branch, folder, records, findRecords, dryRun } =
    flags;
  const changesPaths = changesGuidePaths(flags);
  if (changesPaths) checkGuidePathFlags(flags, address);

  // Options that exclude each other.
  if (count(records, findRecords) > 1) throw new HubError('usage', 'Use only one of --records and --find-records.');
  if (count(address ?? reread, org, now, resume, allow, archive, remove) > 1)
    throw new HubError(
      'usage',
      'Use only one of an address, --org, --now, --allow, --archive, --remove, --reread and --resume.',
    );

  // Options that need a certain form of the command.
  if (org === undefined && count(flags.tokenFile, flags.include, flags.exclude, flags.private) > 0)
    throw new HubError('usage', '--token-file, --include, --exclude and --private need --org.');
  if (dryRun === true && count(address, org, reread) === 0 && !changesPaths)
    throw new HubError(
      'usage',
      '--dry-run works only with an address, --org, --reread, --add-guides or --drop-guides. Nothing was changed.',
    );

  // `--guides`, `--images` and their opposites.
  if (flags.guides === false && flags.images === true) throw new HubError('usage', '--images needs --guides.');
  const extra = flags.guides ?? flags.images;
  const extraName = flags.guides === undefined ? 'images' : 'guides';
  const hasOnlyProject = project !== undefined && count(reread, now, resume, allow, archive, remove) === 0;
  if (extra !== undefined && count(address, org) === 0 && !hasOnlyProject)
    throw new HubError(
      'usage',
      `Use --${extraName} and --no-${extraName} with an address, with --org, or with only --project.`,
    );

  // A mirror's settings need its address. Some forms take `--project` too, but only to name an existing mirror.
  const takesProject = changesPaths || count(allow, reread) > 0 || (extra !== undefined && org === undefined);
  const settings = [takesProject ? undefined : project, branch, folder, records, findRecords];
  if (address === undefined && count(...settings) > 0)
    throw new HubError(
      'usage',
      "--project, --branch, --folder, --records and --find-records need the repository's address.",
    );
}

async function runMirror(commandRun: CommandRun<MirrorFlags>, address?: string): Promise<void> {
  const run = Object.assign(commandRun, { printedLines: new Set<string>() });
  const { org, now, resume, reread, allow, archive, remove, project, guides, images } = run.flags;
  checkFlags(run.flags, address);
  if (org !== undefined) return runOrganization(run, org);
  if (archive !== undefined) return runArchive(run, archive);
  if (address !== undefined) return runAdd(run, address);
  const changesExtras = guides !== undefined || images !== undefined || changesGuidePaths(run.flags);
  if (project !== undefined && changesExtras) return runExtras(run, project);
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
  $ ctx hub mirror --org https://github.com/acme --token-file token.txt
  $ ctx hub mirror --project shop --guides --images
  $ ctx hub mirror --now
  $ ctx hub mirror --archive shop
`;

export function addMirrorCommand(hub: Command, context: HubCommandContext): void {
  addHubCommand<MirrorFlags>(hub, context, 'mirror', 'Publish what is merged in a repository', HELP, runMirror)
    .argument('[url]', 'Address of the Git repository to mirror')
    .option('--project <name>', 'Project name (default: the one its clones use)')
    .option('--branch <name>', 'Branch to follow (default: HEAD, the default branch)')
    .option('--folder <path>', "The project's folder in a monorepo")
    .option('--records <path>', 'ADR folder to read instead of the usual ones (repeatable)', collectValues)
    .option('--find-records', 'Read the usual ADR folders again, after --records')
    .option('--guides', 'Also publish guides, such as READMEs and runbooks')
    .option('--no-guides', 'Stop publishing guides')
    .option('--add-guides <path>', 'Also publish these left-out pages (repeatable)', collectValues)
    .option('--drop-guides <path>', 'Undo --add-guides (repeatable)', collectValues)
    .option('--images', 'With guides, also publish the images in guides, ADRs and entries')
    .option('--no-images', 'Stop publishing images')
    .option('--org <url>', 'Mirror a GitHub or Gitea organization, or a GitLab group')
    .option('--token-file <file>', 'File with a read-only token for --org')
    .option('--include <glob>', 'With --org, only these repositories (repeatable)', collectValues)
    .option('--exclude <glob>', 'With --org, not these repositories (repeatable)', collectValues)
    .option('--private', 'With --org, also private repositories')
    .option('--no-private', 'Undo --private')
    .option('--dry-run', 'Only show what the mirror would do')
    .option('--yes', "Don't ask for confirmation")
    .option('--now', 'Update all mirrors, wait, and fail if one fails')
    .option('--allow <id>', 'Publish a held entry, guide or image (repeatable)', collectValues)
    .option('--archive <project>', 'Label its entries as archived, and stop fetching')
    .option('--remove <project>', 'Stop mirroring a project or organization. Entries stay')
    .option('--reread', 'Convert the ADRs that an older ctx published')
    .option('--resume', 'Resume the mirrors that a restore has paused');
}
