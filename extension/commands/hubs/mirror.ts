/** Mirror This Repository: shows what `ctx hub mirror` would do for the project, asks, runs it, and connects the clone. */

import * as vscode from 'vscode';
import { HubError } from '../../../core/base/errors';
import { shellCommand } from '../../../core/base/shell-quote';
import { HOUR_MS, pluralize } from '../../../core/base/units';
import { readJoinedHubs } from '../../../core/client/state/joined-hubs';
import { readMainRemoteUrl } from '../../../core/machine/git/default-branch';
import { readFolderPrefix } from '../../../core/machine/git/file-history';
import { requireGit } from '../../../core/machine/git/process';
import { findRepositoryRoot } from '../../../core/machine/git/repository';
import { findHead } from '../../../core/machine/git/revisions';
import { toSingleLine } from '../../../core/model/entry/untrusted-text';
import { showConfirmation, showInfo, showSuccess, showWarning } from '../../common/vscode-helpers';
import type { Project } from '../../project/project';
import type { App } from '../common/app';
import { completeWalkthroughStep } from '../common/walkthrough';
import { registerWithLocalHub } from './connect';

const MAX_LISTED = 3;

/**
 * The result of one update of the mirror, called a pass, in the JSON output of the CLI. `held` lists what the hub
 * didn't publish, for example because it may have a secret.
 */
interface Pass {
  readonly found: Readonly<Record<'entries' | 'records' | 'rules', number>>;
  readonly published: number;
  readonly retired: readonly { readonly title: string }[];
  readonly held: readonly unknown[];
  readonly problems: readonly unknown[];
}

interface Guides {
  /** Undefined until the user has answered. */
  readonly enabled?: boolean;
  readonly count?: number;
  readonly more_than_readme?: boolean;
  readonly held?: readonly unknown[];
  readonly skipped?: readonly unknown[];
  readonly errors?: readonly unknown[];
}

interface Preview extends Pass {
  readonly guides?: Guides;
  readonly project: string;
  readonly branch: string;
  readonly readers: readonly string[];
  readonly replaces?: string;
  readonly left_out?: readonly { readonly file: string }[];
}

interface Added {
  readonly mirrors: readonly {
    readonly last_pass?: Pass;
    readonly guides?: Guides;
    readonly error?: { readonly message: string };
  }[];
}

function listSome(names: readonly string[]): string {
  const rest = names.length > MAX_LISTED ? [`and ${names.length - MAX_LISTED} more`] : [];
  return [...names.slice(0, MAX_LISTED).map((name) => toSingleLine(name, 60)), ...rest].join(', ');
}

function describePreview(
  { branch, found, retired, readers, replaces, left_out = [], guides }: Preview,
  isShared: boolean,
): string {
  const counts = [
    pluralize(found.records, 'ADR'),
    pluralize(found.entries, 'entry', 'entries'),
    pluralize(found.rules, 'rule'),
    pluralize(guides?.enabled === true ? (guides.count ?? 0) : 0, 'guide'),
  ];
  const contents = new Intl.ListFormat('en').format(counts.filter((count) => !count.startsWith('0 '))) || 'nothing';
  const retiredTitles = listSome(retired.map(({ title }) => title));
  return [
    `The hub publishes what is merged into ${branch}, which is now ${contents}. Everything else becomes a draft.`,
    retired.length > 0 && `It retires what the branch doesn't have, until you merge it: ${retiredTitles}.`,
    left_out.length > 0 &&
      `It leaves out ${listSome(left_out.map(({ file }) => file))}. To add a folder, run "ctx hub mirror".`,
    (replaces === 'token' || replaces === 'link') && `It revokes the ${replaces} of the project's CI job.`,
    isShared
      ? `Readers: ${listSome([...readers, 'anyone you invite'])}.`
      : 'Only this machine can reach the hub until you invite someone.',
  ]
    .filter((sentence) => sentence !== false)
    .join(' ');
}

/** @returns the command-line options that save the answer, or undefined if the user cancels */
async function askAboutGuides({ enabled, count = 0, more_than_readme }: Guides = {}): Promise<
  readonly string[] | undefined
> {
  if (enabled !== undefined || more_than_readme !== true) return [];
  const detail =
    "Guides are READMEs and the pages in folders such as docs. The project's readers can then search and read them.";
  const publish = { title: 'Publish Guides', options: ['--guides'] };
  const decline = { title: 'Leave Them Out', options: ['--no-guides'] };
  const question = `Also publish ${pluralize(count, 'guide')}?`;
  return (await vscode.window.showWarningMessage(question, { modal: true, detail }, publish, decline))?.options;
}

/** Whether the user's hub is on another machine, where this editor can't add a mirror. */
async function usesRemoteHub({ hub }: App, { connection }: Project): Promise<boolean> {
  if (connection !== undefined) return !connection.isLocal;
  if ((await hub.localId()) !== undefined) return false;
  return (await hub.findDeparted()) !== undefined || (await readJoinedHubs(process.env)).length > 0;
}

/** @throws HubError `config` if a hub would have nothing to fetch */
async function requireRemoteUrl({ name, paths: { root } }: Project): Promise<string> {
  const refuse = (problem: string, advice: string): HubError =>
    new HubError('config', `${name} ${problem}, so there is nothing to mirror. ${advice}`);
  if (findRepositoryRoot(root) === undefined)
    throw refuse("isn't a Git repository", 'Create one, and push it to your code host.');
  requireGit('Mirroring needs Git. Install it, and try again.');
  if ((await findHead(root)) === undefined) throw refuse('has no commits yet', 'Commit and push your files first.');
  const url = await readMainRemoteUrl(root);
  if (url === undefined) throw refuse('has no remote', 'Push it to your code host first.');
  // Other processes can see arguments, so a login stays out of them. Git's credential helper has to provide it.
  return url.replace(/^(https?:\/\/).*@/i, '$1');
}

function showRemoteCommand(url: string, folder: string): Promise<void> {
  const command = shellCommand`ctx hub mirror ${url}` + (folder === '' ? '' : shellCommand` --folder ${folder}`);
  return showInfo(`Your hub is on another machine. To mirror this repository, run this there: ${command}`, {
    title: 'Copy Command',
    run: () => vscode.env.clipboard.writeText(command),
  });
}

/**
 * The projects whose mirror is being set up. The button stays visible while the hub starts, so it can be clicked again.
 */
const projectsInSetup = new Set<Project>();

export async function mirrorRepository(app: App, project: Project): Promise<void> {
  const url = await requireRemoteUrl(project);
  const folder = await readFolderPrefix(project.paths.root);
  if (await usesRemoteHub(app, project)) return void showRemoteCommand(url, folder);
  if (projectsInSetup.has(project)) return;
  projectsInSetup.add(project);
  await addMirror(app, project, url, folder).finally(() => projectsInSetup.delete(project));
}

async function addMirror(app: App, clone: Project, url: string, folder: string): Promise<void> {
  const { hub } = app;
  const { connection } = clone;
  const { root } = clone.paths;
  await hub.start();

  const target = [url, '--folder', folder, '--data-dir', hub.dataDir];
  const run = <T>(title: string, args: readonly string[]): Thenable<T> =>
    vscode.window.withProgress({ location: vscode.ProgressLocation.Notification, title }, () =>
      hub.runJsonCommand<T>(root, ['hub', 'mirror', ...target, ...args], HOUR_MS, args.includes('--yes')),
    );

  const projectOptions = connection === undefined ? [] : ['--project', connection.project];
  const preview = await run<Preview>('Fetching the repository', [...projectOptions, '--dry-run']);
  const { project } = preview;
  const detail = describePreview(preview, await app.hub.isShared());
  if (!(await showConfirmation(`Mirror this repository as ${project}?`, detail, 'Mirror'))) return;
  const guideOptions = await askAboutGuides(preview.guides);
  if (guideOptions === undefined) return;

  const [mirror] = (await run<Added>(`Mirroring ${project}`, ['--project', project, ...guideOptions, '--yes'])).mirrors;
  if (connection === undefined) await registerWithLocalHub(app, clone, project);
  completeWalkthroughStep(app, 'share');

  const { last_pass: pass, error, guides = {} } = mirror ?? {};
  if (pass === undefined)
    return void showWarning(`The first pass failed, and the hub will retry. ${error?.message ?? ''}`);
  const { count = 0, held = [], skipped = [], errors = [] } = guides;
  const andGuides = count === 0 ? '' : ` and ${pluralize(count, 'guide')}`;
  const summary = `Mirrored ${project}, and published ${pluralize(pass.published, 'entry', 'entries')}${andGuides}`;
  if ([pass.held, pass.problems, held, skipped, errors].flat().length === 0) showSuccess(summary);
  else void showWarning(`${summary}. Some files were held back or can't be read. To list them, run "ctx hub mirror".`);
}
