/**
 * `ctx hub mirror --allow <name>`: lets an operator release a "hold", so that the text is published after all. A
 * mirror, or the CI job that shares a project, holds a text back if it may have a secret or repeats something that was
 * erased.
 */

import { ERROR_CODE_INFO, HubError } from '../../core/base/errors';
import { requireProjectName } from '../../core/client/project/project-name';
import { escapeLine } from '../../core/model/entry/untrusted-text';
import type { HeldEntry, PassReport } from '../mirror/messages';
import type { MirrorStatus } from '../mirror/mirror-service';
import { nameRunner } from '../mirror/sharing/silent-nodes';
import { addReleaseAdvice, removeReleaseAdvice, splitFingerprint, toFingerprint } from '../withholding/release-command';
import { confirm } from './command-helpers';
import { type MirrorRun, printMirrors, request, requestMirrors } from './mirror-run';

const listHeldFiles = ({ guides }: Partial<PassReport> = {}) => [
  ...(guides?.held ?? []),
  ...(guides?.images?.held ?? []),
];

type Hold = Pick<HeldEntry, 'id' | 'file' | 'key' | 'message'>;

/** Lists the held-back entries, guides and images that can be released. The ID of a guide or an image is its path. */
function listReleasable(pass: MirrorStatus['lastPass']): readonly Hold[] {
  const holds: Hold[] = [...(pass?.held ?? [])];
  for (const { file, key, message } of listHeldFiles(pass)) {
    if (key !== undefined) holds.push({ id: file, file, key, message: removeReleaseAdvice(message) });
  }
  return holds;
}

async function allowForJob(run: MirrorRun, project: string, id: string): Promise<void> {
  await request(run, 'allow_job', { project, id });
  run.printResult(
    'hub_job_allowed',
    { project, id },
    `Released. To publish it, run the share job of ${project} again.\n`,
  );
}

type Releasable = Hold & { readonly project: string };

/** Explains why a name matches no hold. This node may not know the holds, if it hasn't read the repository itself. */
function createNotHeldError(mirrors: readonly MirrorStatus[], name: string): HubError {
  const namedMirrors = mirrors.filter(({ project }) => name.startsWith(`${project}/`));
  const candidates = namedMirrors.length > 0 ? namedMirrors : mirrors;
  const unread = candidates.find(({ state, lastPass }) => state !== 'archived' && !lastPass);
  if (unread === undefined)
    return new HubError(
      'usage',
      `No mirror holds back "${escapeLine(name)}". To list what is held back: ctx hub mirror`,
    );

  const { project, state, node } = unread;
  const isElsewhere = node !== undefined || state === 'elsewhere';
  const advice = isElsewhere ? `Run this command on ${nameRunner(node)}.` : 'For its state: ctx hub mirror';
  const problem = `Nothing was released. This node hasn't read the repository of ${project}, so it doesn't know what is held back there.`;
  return new HubError('usage', problem, { advice });
}

/** @throws HubError if this names a guide that is held back in a way that no release ends */
function rejectUnreleasable(mirrors: readonly MirrorStatus[], name: string): void {
  for (const { project, lastPass } of mirrors) {
    const held = listHeldFiles(lastPass).find(({ file }) => [file, `${project}/${file}`].includes(name));
    if (held !== undefined)
      throw new HubError('usage', escapeLine(`Nothing was released. ${project}/${held.file}: ${held.message}`));
  }
}

/** Finds a hold by its ID or file, each with or without the project, or else by a prefix of its ID. */
function findHeld(mirrors: readonly MirrorStatus[], name: string): Releasable {
  const heldEntries = mirrors.flatMap(({ project, lastPass }) =>
    listReleasable(lastPass).map((held) => ({ ...held, project })),
  );
  const exactMatches = heldEntries.filter(({ project, id, file }) =>
    [id, `${project}/${id}`, file, `${project}/${file}`].includes(name),
  );
  if (exactMatches.length === 0) rejectUnreleasable(mirrors, name);

  const matches = exactMatches.length > 0 ? exactMatches : heldEntries.filter(({ id }) => name && id.startsWith(name));
  const [held] = matches;
  if (held === undefined) throw createNotHeldError(mirrors, name);
  if (matches.length === 1) return held;
  const names = matches.map(({ project, id }) => `${project}/${id}`).join(', ');
  throw new HubError('usage', `"${escapeLine(name)}" matches several entries. Use one of: ${names}`);
}

/**
 * Finds the hold that an argument of `--allow` names. The argument may end with a fingerprint of the findings.
 *
 * @throws HubError `bad_data` if the findings have changed since that fingerprint was printed
 */
export function findListed(mirrors: readonly MirrorStatus[], argument: string): Releasable {
  const { name, fingerprint } = splitFingerprint(argument);
  const held = findHeld(mirrors, name);
  const { project, id, file, key, message } = held;
  if (fingerprint === undefined || fingerprint === toFingerprint(key)) return held;
  const problem = `Nothing was released, because ${project}/${file} has changed since it was listed. ${message}`;
  throw new HubError('bad_data', escapeLine(addReleaseAdvice(problem, project, id, key)));
}

/** Matches a hold of the share job, such as `shop/job-3fa85f6457-b3fc2c963f`. */
const JOB_HOLD = /^([^/]+)\/(job-[\da-f]{6,}-[\da-f]+)$/;

/** Releases the named holds. If any name is wrong, nothing is released. */
export async function runAllow(run: MirrorRun, names: readonly string[]): Promise<void> {
  // A hold of the share job is released with a request of its own.
  for (const name of names) {
    const [, project = '', id] = JOB_HOLD.exec(name) ?? [];
    if (id === undefined) continue;
    if (names.length > 1) throw new HubError('usage', "Release one of the share job's holds at a time.");
    return allowForJob(run, requireProjectName(project), id);
  }

  // Find all the holds first. Two names may lead to the same one.
  const chosenProject = run.flags.project === undefined ? undefined : requireProjectName(run.flags.project);
  const mirrors = (await requestMirrors(run, 'list')).filter(
    ({ project }) => chosenProject === undefined || project === chosenProject,
  );
  const listed = names.map((name) => findListed(mirrors, name));
  const released = [...new Map(listed.map((held) => [`${held.project}/${held.id}`, held])).values()];

  // A name with a fingerprint was copied from a list of the findings, so the operator has seen them. For any other
  // name, ask first, if this is a terminal.
  const isTerminal = run.io.stdinIsTty && run.io.stderrIsTty;
  const asks = isTerminal && names.some((name) => splitFingerprint(name).fingerprint === undefined);
  const heading = asks ? 'To release' : 'Releasing';
  for (const { project, file, message } of released) {
    const line = escapeLine(`${heading} ${project}/${file}: ${message}`);
    run.io.stderr(`${line}\n`);
  }
  if (asks && !(await confirm(run, 'Publish this?', 'release it'))) throw new HubError('usage', 'Nothing was changed.');

  // Release them, and print each mirror's status after its last release.
  const statuses = new Map<string, MirrorStatus>();
  for (const { project, id, key } of released)
    for (const status of await requestMirrors(run, 'allow', { project, id, key })) statuses.set(project, status);
  printMirrors(run, { mirrors: [...statuses.values()] }, true);

  // A release is for one text. If the mirror still holds the file back, its text has changed in the meantime.
  for (const { project, id } of released) {
    const { lastPass, failure } = statuses.get(project) ?? {};
    if (failure || !listReleasable(lastPass).some((held) => held.id === id)) continue;
    run.io.stderr(
      `ctx: ${escapeLine(id)} has changed since it was held back. Check the new text, and allow it again.\n`,
    );
    run.exit.code = ERROR_CODE_INFO.bad_data.exit;
  }
}
