/** Mirror This Repository: shows what `ctx hub mirror` would do for the project, asks, and runs it. */
import * as vscode from 'vscode';
import { HOUR_MS, pluralize } from '../../core/base/units';
import { toSingleLine } from '../../core/entry/untrusted-text';
import { readMainRemoteUrl } from '../../core/git/default-branch';
import { readFolderPrefix } from '../../core/git/file-history';
import { showConfirmation, showInfo, showSuccess, showWarning } from '../common/vscode-helpers';
import type { Project } from '../project/project';
import type { App } from './app';

const MAX_LISTED = 3;

/** A pass in the output of `ctx hub mirror --json`. */
interface Pass {
  readonly found: Readonly<Record<'entries' | 'records' | 'rules', number>>;
  readonly published: number;
  readonly retired: readonly { readonly title: string }[];
  readonly held: readonly unknown[];
  readonly problems: readonly unknown[];
}

interface Preview extends Pass {
  readonly project: string;
  readonly branch: string;
  readonly readers: readonly string[];
  readonly replaces?: string;
  readonly left_out?: readonly { readonly file: string }[];
}

interface Added {
  readonly mirrors: readonly { readonly last_pass?: Pass; readonly error?: { readonly message: string } }[];
}

function listSome(names: readonly string[]): string {
  const rest = names.length > MAX_LISTED ? [`and ${names.length - MAX_LISTED} more`] : [];
  return [...names.slice(0, MAX_LISTED).map((name) => toSingleLine(name, 60)), ...rest].join(', ');
}

function describePreview({ branch, found, retired, readers, replaces, left_out = [] }: Preview): string {
  const contents = `${pluralize(found.records, 'decision record')}, ${pluralize(found.entries, 'entry', 'entries')} and ${pluralize(found.rules, 'rule')}`;
  const retiredTitles = listSome(retired.map(({ title }) => title));
  return [
    `The hub publishes what is merged into ${branch}, which is now ${contents}. Everything else becomes a draft.`,
    retired.length > 0 && `It retires what the branch doesn't have, until you merge it: ${retiredTitles}.`,
    left_out.length > 0 &&
      `It leaves out ${listSome(left_out.map(({ file }) => file))}. To add a folder, run "ctx hub mirror".`,
    (replaces === 'token' || replaces === 'link') && `It revokes the ${replaces} of the project's CI job.`,
    `Readers: ${listSome([...readers, 'anyone you invite'])}.`,
  ]
    .filter((sentence) => sentence !== false)
    .join(' ');
}

export async function mirrorRepository({ hub }: App, { paths: { root }, connection }: Project): Promise<void> {
  if (connection?.isLocal === false)
    return showInfo('This project\'s hub is on another machine. To mirror the repository, run "ctx hub mirror" there.');
  // Other processes can see arguments, so a login stays out of them. Git's credential helper has to provide it.
  const url = (await readMainRemoteUrl(root))?.replace(/^(https?:\/\/).*@/i, '$1');
  if (url === undefined) return showInfo('This repository has no remote to mirror. Push it to your code host first.');
  await hub.start();
  const target = [url, '--folder', await readFolderPrefix(root), '--data-dir', hub.dataDir];
  const run = <T>(title: string, args: readonly string[]): Thenable<T> =>
    vscode.window.withProgress({ location: vscode.ProgressLocation.Notification, title }, () =>
      hub.runJsonCommand<T>(root, ['hub', 'mirror', ...target, ...args], HOUR_MS, args.includes('--yes')),
    );
  const knownProject = connection === undefined ? [] : ['--project', connection.project];
  const preview = await run<Preview>('Fetching the repository', [...knownProject, '--dry-run']);
  const { project } = preview;
  if (!(await showConfirmation(`Mirror this repository as ${project}?`, describePreview(preview), 'Mirror'))) return;
  const [mirror] = (await run<Added>(`Mirroring ${project}`, ['--project', project, '--yes'])).mirrors;
  const { last_pass: pass, error } = mirror ?? {};
  if (pass === undefined) return showWarning(`The first pass failed, and the hub will retry. ${error?.message ?? ''}`);
  const summary = `Mirrored ${project}, and published ${pluralize(pass.published, 'entry', 'entries')}`;
  if (pass.held.length + pass.problems.length === 0) showSuccess(summary);
  else await showWarning(`${summary}. Some files were held back or can't be read. To list them, run "ctx hub mirror".`);
}
